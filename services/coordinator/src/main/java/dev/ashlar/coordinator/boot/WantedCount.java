package dev.ashlar.coordinator.boot;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.jboss.logging.Logger;

import dev.ashlar.node.kubernetes.OwnStatefulSet;

/**
 * The number of coordinators that their StatefulSet wants, as the leading one last read it. The number is unknown without
 * a token for the API server, after a failed read, and for a cluster that is being stopped. Thread-safe; never blocks.
 */
final class WantedCount {
    private static final Logger LOG = Logger.getLogger(WantedCount.class);
    private static final long READ_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long VALID_NANOS = 3 * READ_EVERY_NANOS;

    /** Below the timeout of the coordinator that asks whether it may stop. */
    private static final long WAIT_MS_MAX = 1_000;

    private final OwnStatefulSet set;
    private final String setName;
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private Optional<Integer> count = Optional.empty();
    private long readNanos = System.nanoTime() - VALID_NANOS;

    WantedCount(OwnStatefulSet set, String podName) {
        this.set = set;
        this.setName = podName.replaceFirst("-\\d+$", "");
    }

    /** The last number. Starts another read when one is due. */
    synchronized Optional<Integer> poll() {
        long ageNanos = System.nanoTime() - readNanos;
        if (ageNanos >= READ_EVERY_NANOS) {
            var unused = refresh();
        }
        return count.filter(_ -> ageNanos < VALID_NANOS);
    }

    /** Completes when the number has been read again, or after {@link #WAIT_MS_MAX}. Never fails. */
    synchronized CompletableFuture<Void> refresh() {
        if (reading.isDone()) {
            reading = CompletableFuture.runAsync(
                    this::read, Thread.ofPlatform().daemon().name("wanted-count")::start);
        }
        return reading.copy().completeOnTimeout(null, WAIT_MS_MAX, TimeUnit.MILLISECONDS);
    }

    private void read() {
        Optional<Integer> replicas = Optional.empty();
        try {
            replicas = set.replicas(setName, /* readsNamespace= */ false).filter(wanted -> wanted > 0);
        } catch (IOException | RuntimeException unreadable) {
            LOG.debugf("cannot read the StatefulSet %s: %s", setName, unreadable.getMessage());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            count = replicas;
            readNanos = System.nanoTime();
        }
    }
}
