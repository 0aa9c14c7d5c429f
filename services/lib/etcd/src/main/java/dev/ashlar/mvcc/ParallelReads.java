package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Reader of the values of many keys. Values lie in the order of their revisions, so each is a random read. Reads that
 * wait for the disk run in parallel. Reads from the page cache stay on the calling thread, since more threads would
 * only take processors from the clients' requests.
 *
 * <p>Lists and backups share the helper threads. The caller always reads too, and takes only idle helpers, so it never
 * waits for the list of another keyspace (promise S10 in docs/architecture.md). Thread-safe.
 */
public final class ParallelReads {
    /** Threads that read for one call, including the caller. */
    public static final int THREADS = 8;

    private static final Semaphore IDLE_HELPERS = new Semaphore(THREADS);

    private static final long IDLE_S = 10;

    /**
     * Time above which a read counts as waiting for the disk: more than a read from the page cache takes, and less than
     * one from an SSD.
     */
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
        if (values.size() < keys.size()) {
            values.addAll(withHelpers(keys.subList(values.size(), keys.size()), read));
        }
        return values;
    }

    private static <K, V> List<V> withHelpers(List<K> keys, Read<K, V> read) throws IOException {
        List<V> values = new ArrayList<>(Collections.nCopies(keys.size(), null));
        AtomicInteger next = new AtomicInteger();
        Runnable reader = () -> {
            try {
                for (int i = next.getAndIncrement(); i < keys.size(); i = next.getAndIncrement()) {
                    values.set(i, read.of(keys.get(i)));
                }
            } catch (IOException failed) {
                throw new CompletionException(failed);
            }
        };
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        int helpers = 0;
        try {
            while (helpers + 1 < Math.min(THREADS, keys.size()) && IDLE_HELPERS.tryAcquire()) {
                helpers++;
                readers.add(CompletableFuture.runAsync(reader, pool()));
            }
            readers.add(CompletableFuture.runAsync(reader, Runnable::run));
        } finally {
            try {
                awaitAll(readers.toArray(CompletableFuture<?>[]::new));
            } finally {
                IDLE_HELPERS.release(helpers);
            }
        }
        return values;
    }

    /** {@link #IDLE_HELPERS} bounds the number of threads. */
    private static synchronized Executor pool() {
        if (pool == null) {
            pool = new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    IDLE_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("value-reads-", 0).factory());
        }
        return pool;
    }

    /** Waits for all readers. Neither an interrupt nor the first failure ends the wait. */
    private static void awaitAll(CompletableFuture<?>[] readers) throws IOException {
        try {
            CompletableFuture.allOf(readers).join();
        } catch (CompletionException failed) {
            switch (failed.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                default -> throw failed;
            }
        }
    }
}
