package dev.ashlar.store.keyspace;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Time that a replica has spent applying the commands of each keyspace. Any thread may call. */
public final class ApplyTimes {
    /** Apply time from which an entry is logged. */
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long NOTICEABLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARN_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The last minute is a ring of buckets. */
    private static final int BUCKETS = 12;

    private static final long BUCKET_NANOS = TimeUnit.MINUTES.toNanos(1) / BUCKETS;

    private final IntFunction<Optional<String>> names;
    private final LongSupplier nanoTime;
    private final Consumer<String> log;
    private final Map<Integer, Usage> byNumber = new ConcurrentHashMap<>();

    ApplyTimes(IntFunction<Optional<String>> names, LongSupplier nanoTime, Consumer<String> log) {
        this.names = names;
        this.nanoTime = nanoTime;
        this.log = log;
    }

    /**
     * Adds the time that a keyspace took of one entry, and logs it if it is long.
     *
     * @param kind the kind of the keyspace's slowest command in the entry, such as {@code delete_range}
     */
    public void record(int keyspace, String kind, long nanos) {
        long now = nanoTime.getAsLong();
        Usage usage = byNumber.computeIfAbsent(keyspace, _ -> new Usage());
        usage.add(now, nanos);
        if (nanos >= SLOW_NANOS && usage.countSlow(now)) {
            log.accept("slow entry: keyspace=%s kind=%s took %d ms to apply, and delayed the other writes of its shard"
                    .formatted(
                            names.apply(keyspace).orElse("#" + keyspace), kind, TimeUnit.NANOSECONDS.toMillis(nanos)));
        }
    }

    /** Apply time since the replica was opened. */
    public long totalNanos(int keyspace) {
        Usage usage = byNumber.get(keyspace);
        return usage == null ? 0 : usage.totalNanos();
    }

    /** Apply time in the last minute. */
    public long recentNanos(int keyspace) {
        Usage usage = byNumber.get(keyspace);
        return usage == null ? 0 : usage.recentNanos(nanoTime.getAsLong());
    }

    /** Whether another keyspace has taken noticeable apply time in the last minute, and more than this one. */
    public boolean isDelayedByOthers(int keyspace) {
        return isDelayedByOthers(
                keyspace, byNumber.keySet().stream().collect(Collectors.toMap(number -> number, this::recentNanos)));
    }

    /** The same rule for the {@link #recentNanos} of another replica, by the numbers of the keyspaces. */
    public static boolean isDelayedByOthers(int keyspace, Map<Integer, Long> recentNanos) {
        long threshold = Math.max(NOTICEABLE_NANOS, recentNanos.getOrDefault(keyspace, 0L));
        return recentNanos.values().stream().anyMatch(nanos -> nanos > threshold);
    }

    /** Slow entries since the replica was opened, also those that were not logged. */
    public long slowEntries(int keyspace) {
        Usage usage = byNumber.get(keyspace);
        return usage == null ? 0 : usage.slowEntries();
    }

    /** Forgets all keyspaces but the given ones. */
    void retain(Set<Integer> keyspaces) {
        byNumber.keySet().retainAll(keyspaces);
    }

    private static final class Usage {
        private final long[] bucketNanos = new long[BUCKETS];
        private final long[] bucketPeriods = new long[BUCKETS];
        private long totalNanos;
        private long slowEntries;
        private long warnedAt;

        synchronized void add(long now, long nanos) {
            long period = Math.floorDiv(now, BUCKET_NANOS);
            int bucket = Math.floorMod(period, BUCKETS);
            if (bucketPeriods[bucket] != period) {
                bucketPeriods[bucket] = period;
                bucketNanos[bucket] = 0;
            }
            bucketNanos[bucket] += nanos;
            totalNanos += nanos;
        }

        /** Counts a slow entry, and returns whether to log it. */
        synchronized boolean countSlow(long now) {
            slowEntries++;
            if (slowEntries > 1 && now - warnedAt < WARN_EVERY_NANOS) {
                return false;
            }
            warnedAt = now;
            return true;
        }

        synchronized long recentNanos(long now) {
            long period = Math.floorDiv(now, BUCKET_NANOS);
            return IntStream.range(0, BUCKETS)
                    .filter(bucket -> period - bucketPeriods[bucket] < BUCKETS)
                    .mapToLong(bucket -> bucketNanos[bucket])
                    .sum();
        }

        synchronized long totalNanos() {
            return totalNanos;
        }

        synchronized long slowEntries() {
            return slowEntries;
        }
    }
}
