package dev.ashlar.store.api;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import jakarta.inject.Singleton;

import dev.ashlar.common.cluster.StoreLoad;

/**
 * Request rates and latency of the last seconds. Event loops record requests, and each heartbeat to the coordinators
 * reports the result.
 */
@Singleton
public class RecentLoad {
    private static final int SAMPLES_MAX = 10;
    /** Upper bounds of the latency histogram's buckets, in milliseconds. */
    private static final long[] WITHIN_MS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 60_000};

    private record Sample(long nanos, long reads, long writes, long failed, long[] within) {}

    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder latencyMicros = new LongAdder();
    private final LongAdder[] within =
            Stream.generate(LongAdder::new).limit(WITHIN_MS.length).toArray(LongAdder[]::new);
    private final Deque<Sample> samples = new ArrayDeque<>();
    /** Null until the first measurement. */
    private volatile List<StoreLoad.KeyspaceLoad> keyspaces;

    /** Sets the rates of the keyspaces, busiest first. */
    public void setKeyspaces(List<StoreLoad.KeyspaceLoad> measured) {
        keyspaces = measured;
    }

    /** Adds a completed request to the request rates and latency that this store reports to the coordinators. */
    void add(boolean read, boolean isFailed, long nanos) {
        (read ? reads : writes).increment();
        latencyMicros.add(nanos / 1_000);
        if (isFailed) {
            failed.increment();
        }
        int time = 0;
        while (time < WITHIN_MS.length - 1 && nanos > WITHIN_MS[time] * 1_000_000) {
            time++;
        }
        within[time].increment();
    }

    /**
     * Takes a snapshot of the request counters, and returns the request rates and latency over the period spanned by
     * the last ten calls of this method.
     */
    public synchronized StoreLoad now() {
        return at(System.nanoTime());
    }

    synchronized StoreLoad at(long nanos) {
        Sample last = new Sample(
                nanos,
                reads.sum(),
                writes.sum(),
                failed.sum(),
                Arrays.stream(within).mapToLong(LongAdder::sum).toArray());
        samples.addLast(last);
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
        Sample first = samples.getFirst();
        double seconds = (last.nanos() - first.nanos()) / 1e9;
        return new StoreLoad(
                perSecond(last.reads() - first.reads(), seconds),
                perSecond(last.writes() - first.writes(), seconds),
                perSecond(last.failed() - first.failed(), seconds),
                p99Ms(first, last),
                last.reads() + last.writes(),
                last.failed(),
                latencyMicros.sum() / 1_000,
                keyspaces);
    }

    private static double perSecond(long count, double seconds) {
        return seconds <= 0 ? 0 : Math.round(10 * count / seconds) / 10.0;
    }

    private static long p99Ms(Sample first, Sample last) {
        long all = last.reads() + last.writes() - first.reads() - first.writes();
        long slower = all;
        for (int time = 0; time < WITHIN_MS.length && all > 0; time++) {
            slower -= last.within()[time] - first.within()[time];
            if (slower * 100 <= all) {
                return WITHIN_MS[time];
            }
        }
        return 0;
    }
}
