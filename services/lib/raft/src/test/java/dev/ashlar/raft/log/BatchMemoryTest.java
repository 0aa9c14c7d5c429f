package dev.ashlar.raft.log;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;

import io.netty.util.internal.PlatformDependent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class BatchMemoryTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path dir;

    /** Buffers left to the garbage collector accumulate until the JVM collects on the engine thread. */
    @ParameterizedTest(name = "{0} MiB a turn")
    @ValueSource(ints = {3, 6, 12})
    void largeBatchesTakeNoMoreMemoryTurnByTurn(int valuesOfOneMib) throws IOException {
        try (SharedLog log = LogCrash.openWithoutSync(dir, new LogOptions(64 * MIB, 512 * MIB, 0))) {
            log.writeGroup(1, LogModel.local(1), true, List.of(), List.of());
            long before = directBytes();
            turns(log, 20, valuesOfOneMib);
            assertThat(directBytes() - before)
                    .as("memory for a few batches, not for all")
                    .isLessThan(40 * MIB);
        }
    }

    @Test
    void sizesArePowersOfTwo() {
        for (int bytes : new int[] {1, 64 << 10, (64 << 10) + 1, 8 * MIB, 8 * MIB + 1}) {
            try (BatchMemory memory = BatchMemory.ofAtLeast(bytes)) {
                assertThat(Integer.bitCount(memory.buffer.capacity())).isOne();
                assertThat(memory.buffer.capacity()).isBetween(bytes, Math.max(64 << 10, 2 * bytes));
            }
        }
    }

    private static void turns(SharedLog log, int turns, int values) throws IOException {
        long index = 0;
        for (int turn = 0; turn < turns; turn++) {
            for (int i = 0; i < values; i++) {
                log.append(1, ++index, 1, (byte) 0, new byte[MIB]);
            }
            log.seal().run();
            log.release(1, index);
        }
    }

    /** All memory that counts against the direct-memory limits of the JVM and the network library. */
    private static long directBytes() {
        long jvm = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getTotalCapacity)
                .sum();
        return jvm + Math.max(0, PlatformDependent.usedDirectMemory());
    }
}
