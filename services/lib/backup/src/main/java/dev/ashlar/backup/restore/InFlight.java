package dev.ashlar.backup.restore;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/** A bounded number of concurrent requests. One thread submits them, and gets the first failure. */
final class InFlight implements AutoCloseable {
    /** A blocking request, with its retries. */
    @FunctionalInterface
    interface Request {
        void send() throws InterruptedException;
    }

    private final int limit;
    private final ExecutorService threads;
    private final Semaphore permits;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    InFlight(int limit) {
        this.limit = limit;
        this.threads = Executors.newFixedThreadPool(limit);
        this.permits = new Semaphore(limit);
    }

    /** Waits for room, and begins a request. Throws the failure of an earlier one. */
    void submit(Request request) throws InterruptedException {
        permits.acquire();
        throwFailure();
        threads.execute(() -> {
            try {
                request.send();
            } catch (InterruptedException | RuntimeException | Error failed) {
                failure.compareAndSet(null, failed);
            } finally {
                permits.release();
            }
        });
    }

    /** Waits for all requests, and throws the first failure. */
    void await() throws InterruptedException {
        permits.acquire(limit);
        permits.release(limit);
        throwFailure();
    }

    private void throwFailure() {
        Throwable failed = failure.get();
        if (failed != null) {
            throw failed instanceof RuntimeException known ? known : new IllegalStateException(failed);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
