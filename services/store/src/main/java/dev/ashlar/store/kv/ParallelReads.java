package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;

/**
 * Reader of the values of many keys. Values lie in the order of their revisions, so each is a random read. Reads that
 * wait for the disk run in parallel. Reads from the page cache stay on the calling thread, since more threads would
 * only take processors from the clients' requests. One caller at a time.
 */
final class ParallelReads implements AutoCloseable {
    static final int THREADS = 8;

    /** More than a read from the page cache takes, and less than one from an SSD. */
    private static final long SLOW_READ_NANOS = 30_000;

    private static final long GRACE_NANOS = 1_000_000;

    private final LongSupplier nanoTime;
    /** Null until reads are slow. */
    private ExecutorService pool;

    @FunctionalInterface
    interface Read<K, V> {
        V of(K key) throws IOException;
    }

    ParallelReads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the values in the order of their keys. No read outlasts the call, so the caller may close its view. */
    <K, V> List<V> all(List<K> keys, Read<K, V> read) throws IOException {
        List<V> values = new ArrayList<>(keys.size());
        long dueNanos = nanoTime.getAsLong() + GRACE_NANOS;
        while (values.size() < keys.size() && nanoTime.getAsLong() - dueNanos < 0) {
            values.add(read.of(keys.get(values.size())));
            dueNanos += SLOW_READ_NANOS;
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

    private ExecutorService pool() {
        if (pool == null) {
            pool = Executors.newFixedThreadPool(
                    THREADS,
                    Thread.ofPlatform().daemon().name("value-reads-", 0).factory());
        }
        return pool;
    }

    @Override
    public void close() {
        if (pool != null) {
            pool.shutdown();
        }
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
