package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reader of the values of many keys. Values lie in the order of their revisions, so each is a random read. Reads that
 * wait for the disk run in parallel. Reads from the page cache stay on the calling thread, since more threads would
 * only take processors from the clients' requests. Lists and backups share the threads. Thread-safe.
 */
public final class ParallelReads {
    public static final int THREADS = 8;

    private static final long IDLE_S = 10;

    /** More than a read from the page cache takes, and less than one from an SSD. */
    private static final long SLOW_READ_NANOS = 30_000;

    private static final long GRACE_NANOS = 1_000_000;

    /** Created at run time: a native image cannot contain threads. */
    private static Executor pool;

    private final LongSupplier nanoTime;

    @FunctionalInterface
    public interface Read<K, V> {
        V of(K key) throws IOException;
    }

    public ParallelReads() {
        this(System::nanoTime);
    }

    ParallelReads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the values in the order of their keys. No read outlasts the call, so the caller may close its view.
     *
     * @param rowsEach number of rows that each read fetches
     */
    public <K, V> List<V> all(List<K> keys, int rowsEach, Read<K, V> read) throws IOException {
        List<V> values = new ArrayList<>(keys.size());
        long dueNanos = nanoTime.getAsLong() + GRACE_NANOS;
        while (values.size() < keys.size() && nanoTime.getAsLong() - dueNanos < 0) {
            values.add(read.of(keys.get(values.size())));
            dueNanos += rowsEach * SLOW_READ_NANOS;
        }
        List<CompletableFuture<List<V>>> slices = new ArrayList<>();
        int sliceKeys = Math.ceilDiv(keys.size() - values.size(), THREADS);
        try {
            for (int from = values.size(); from < keys.size(); from += sliceKeys) {
                List<K> slice = keys.subList(from, Math.min(keys.size(), from + sliceKeys));
                slices.add(CompletableFuture.supplyAsync(() -> inOrder(slice, read), pool()));
            }
        } finally {
            awaitAll(slices.toArray(CompletableFuture<?>[]::new));
        }
        slices.forEach(slice -> values.addAll(slice.join()));
        return values;
    }

    /** The queue is bounded by the callers: each waits for its slices. */
    private static synchronized Executor pool() {
        if (pool == null) {
            ThreadPoolExecutor threads = new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    IDLE_S,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("value-reads-", 0).factory());
            threads.allowCoreThreadTimeOut(true);
            pool = threads;
        }
        return pool;
    }

    private static <K, V> List<V> inOrder(List<K> keys, Read<K, V> read) {
        List<V> values = new ArrayList<>(keys.size());
        try {
            for (K key : keys) {
                values.add(read.of(key));
            }
        } catch (IOException failed) {
            throw new CompletionException(failed);
        }
        return values;
    }

    /** Neither an interrupt nor the first failure ends the wait. */
    private static void awaitAll(CompletableFuture<?>[] slices) throws IOException {
        try {
            CompletableFuture.allOf(slices).join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw failed;
        }
    }
}
