package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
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
