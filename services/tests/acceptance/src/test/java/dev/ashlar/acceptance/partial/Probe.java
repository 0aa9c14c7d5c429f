package dev.ashlar.acceptance.partial;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** A thread that repeats one request, and measures how long it goes without a success, and without any response. */
final class Probe {
    private final String name;
    private final Thread thread;
    private volatile boolean isStopped;
    private long servedNanos = System.nanoTime();
    private long respondedNanos = servedNanos;
    private long outageNanos;
    private long waitNanos;
    private String failure = "none";

    /** @param request throws unless it is served */
    Probe(String name, Duration pause, Runnable request) {
        this.name = name;
        this.thread = Thread.ofVirtual().start(() -> {
            while (!isStopped) {
                try {
                    request.run();
                    responded(Optional.empty());
                } catch (RuntimeException | AssertionError failed) {
                    responded(Optional.of(failed));
                }
                LockSupport.parkNanos(pause.toNanos());
            }
        });
    }

    private synchronized void responded(Optional<Throwable> failed) {
        outageNanos = longestOutage().toNanos();
        waitNanos = longestWait().toNanos();
        respondedNanos = System.nanoTime();
        if (failed.isPresent()) {
            failure = failed.get().toString();
        } else {
            servedNanos = respondedNanos;
        }
    }

    /** Longest time between two successes, or since the last one. */
    synchronized Duration longestOutage() {
        return Duration.ofNanos(Math.max(outageNanos, System.nanoTime() - servedNanos));
    }

    /** Longest time between two responses, or since the last one. */
    synchronized Duration longestWait() {
        return Duration.ofNanos(Math.max(waitNanos, System.nanoTime() - respondedNanos));
    }

    synchronized boolean wasServedAfter(long nanos) {
        return servedNanos - nanos > 0;
    }

    void stop() {
        isStopped = true;
        thread.interrupt();
    }

    @Override
    public synchronized String toString() {
        return name + " (last failure: " + failure + ")";
    }
}
