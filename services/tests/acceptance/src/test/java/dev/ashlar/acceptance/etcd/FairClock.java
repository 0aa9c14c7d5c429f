package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.acceptance.cluster.ServerProcess;

/**
 * A stopwatch that leaves out the time for which the machine gave the stores no CPU: the longest that one of their threads has
 * spent in the kernel's run queue. The time that a store works, or makes a request wait, counts in full.
 */
final class FairClock {
    private final List<ServerProcess> stores;
    private final Map<Path, Long> queuedAtStart;
    private final long startNanos = System.nanoTime();

    FairClock(List<ServerProcess> stores) {
        this.stores = stores;
        this.queuedAtStart = queuedNanos();
    }

    Duration elapsed() {
        long queued = queuedNanos().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - queuedAtStart.getOrDefault(thread.getKey(), thread.getValue()))
                .max()
                .orElse(0);
        return Duration.ofNanos(Math.max(0, System.nanoTime() - startNanos - queued));
    }

    private Map<Path, Long> queuedNanos() {
        Map<Path, Long> queued = new HashMap<>();
        for (ServerProcess store : stores) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + store.pid() + "/task"))) {
                threads.forEach(thread -> read(thread, queued));
            } catch (IOException dead) {
                // The test reports a dead store by itself.
            }
        }
        return queued;
    }

    private static void read(Path thread, Map<Path, Long> queued) {
        try {
            queued.put(
                    thread,
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[1]));
        } catch (IOException ended) {
            // Nothing is left out for a thread that has ended.
        }
    }
}
