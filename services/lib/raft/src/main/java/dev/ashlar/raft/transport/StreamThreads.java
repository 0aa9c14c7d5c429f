package dev.ashlar.raft.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Threads of the snapshot streams. Their number is bounded by the limits on streams. They are platform threads, because
 * file access would pin the carriers of virtual threads.
 */
final class StreamThreads {
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();

    void start(String name, Runnable stream) {
        Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            try {
                stream.run();
            } finally {
                running.remove(Thread.currentThread());
            }
        });
        running.add(thread);
        thread.start();
    }

    /** Waits until all threads have ended, each at most this long. */
    void await(long eachMs) {
        for (Thread thread : running) {
            try {
                thread.join(eachMs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
