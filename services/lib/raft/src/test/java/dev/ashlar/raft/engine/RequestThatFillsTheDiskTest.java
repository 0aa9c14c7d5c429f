package dev.ashlar.raft.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

import io.microraft.model.log.LogEntry;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.LogCrash;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * If not all entries of a request can be written, MicroRaft accepts none of them. The leader repeats them until there
 * is space.
 */
class RequestThatFillsTheDiskTest {
    private static final Member LOCAL = new Member("store-0.0000000000000000", 1);
    private static final int SEGMENT_BYTES = 8 << 10;

    @TempDir
    private Path dir;

    private final Thread writer = Thread.currentThread();
    private volatile boolean full = true;

    @Test
    void isWrittenCompletelyOrNotAtAll() throws Exception {
        try (SharedLog log =
                LogCrash.openWithoutSync(dir, new LogOptions(SEGMENT_BYTES, 8 * SEGMENT_BYTES, 0), this::usableBytes)) {
            log.writeGroup(0, LOCAL, true, List.of(LOCAL), List.of());
            Engine engine = new Engine(System::nanoTime, new Random(1), log, null, null, () -> {});
            RaftStoreAdapter group = new RaftStoreAdapter(0, LOCAL, engine, new PayloadCache(SEGMENT_BYTES));
            List<LogEntry> request = LongStream.rangeClosed(1, 6)
                    .mapToObj(RequestThatFillsTheDiskTest::entry)
                    .toList();
            assertThatThrownBy(() -> group.persistLogEntries(request)).isInstanceOf(RaftStoreAdapter.DiskFull.class);
            full = false;
            Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> !log.full());
            group.persistLogEntries(request);
            assertThat(log.full()).isFalse();
        }
    }

    /** There is space for one segment, and for no other when the writer waits for it in the middle of the request. */
    private long usableBytes() {
        if (Thread.currentThread() == writer) {
            return Long.MAX_VALUE;
        }
        while (full && writer.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return full ? -1 : Long.MAX_VALUE;
    }

    private static LogEntry entry(long index) {
        return new Models()
                .createLogEntryBuilder()
                .setIndex(index)
                .setTerm(1)
                .setOperation(new Operation.Batch(List.of(new byte[SEGMENT_BYTES / 5]), List.of()))
                .build();
    }
}
