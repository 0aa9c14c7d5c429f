package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelReadsTest {
    private static final List<Integer> KEYS =
            IntStream.rangeClosed(0, 3 * ParallelReads.THREADS).boxed().toList();

    private final AtomicLong nanos = new AtomicLong();
    private final ParallelReads reads = new ParallelReads(nanos::get);

    @Test
    void fastReadsStayOnTheCallingThread() throws IOException {
        assertThat(reads.all(KEYS, 1, _ -> Thread.currentThread())).containsOnly(Thread.currentThread());
    }

    @Test
    void slowReadsRunTogetherAndKeepTheirOrder() throws IOException {
        Phaser together = new Phaser(ParallelReads.THREADS);

        List<Integer> values = reads.all(KEYS, 1, key -> {
            nanos.addAndGet(10_000_000);
            if (key > 0) {
                together.arriveAndAwaitAdvance();
            }
            return key;
        });

        assertThat(values).isEqualTo(KEYS);
    }

    @Test
    void aCallDoesNotWaitForTheHelpersOfOthers() throws Exception {
        // Two callers and all helpers block in their reads.
        Phaser blocked = new Phaser(2 + ParallelReads.THREADS + 1);
        Phaser released = new Phaser(1);
        Callable<List<Integer>> neighbour = () -> slowly(key -> {
            if (key > 0 && released.getPhase() == 0) {
                blocked.arrive();
                released.awaitAdvance(0);
            }
            return key;
        });
        try (ExecutorService callers = Executors.newFixedThreadPool(2)) {
            List<Future<List<Integer>>> others = List.of(callers.submit(neighbour), callers.submit(neighbour));
            blocked.arriveAndAwaitAdvance();

            List<Thread> readers = slowly(_ -> Thread.currentThread());
            released.arrive();

            assertThat(readers).hasSameSizeAs(KEYS).containsOnly(Thread.currentThread());
            for (Future<List<Integer>> other : others) {
                assertThat(other.get()).isEqualTo(KEYS);
            }
        }
    }

    private static <V> List<V> slowly(ParallelReads.Read<Integer, V> read) throws IOException {
        AtomicLong clock = new AtomicLong();
        return new ParallelReads(clock::get).all(KEYS, 1, key -> {
            clock.addAndGet(10_000_000);
            return read.of(key);
        });
    }

    @Test
    void anUncheckedFailureKeepsItsType() {
        IllegalStateException failure = new IllegalStateException("closed");

        assertThatThrownBy(() -> slowly(key -> {
                    if (key == 3) {
                        throw failure;
                    }
                    return key;
                }))
                .isSameAs(failure);
    }

    @Test
    void aFailureIsThrownAfterAllOtherThreadsHaveFinished() {
        IOException failure = new IOException("disk");
        AtomicInteger done = new AtomicInteger();

        assertThatThrownBy(() -> reads.all(KEYS, 1, key -> {
                    nanos.addAndGet(10_000_000);
                    if (key == 3) {
                        throw failure;
                    }
                    return done.incrementAndGet();
                }))
                .isSameAs(failure);

        assertThat(done).hasValue(KEYS.size() - 1);
    }
}
