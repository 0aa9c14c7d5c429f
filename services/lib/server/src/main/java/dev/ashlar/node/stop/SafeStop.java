package dev.ashlar.node.stop;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import org.jboss.logging.Logger;
import sun.misc.Signal;

import dev.ashlar.common.cluster.GateAnswer;

/**
 * Safe stop of a process (docs/adr/013-safe-stop.md): after a request to stop, the process goes on serving until the
 * other processes can do without it.
 *
 * <ol>
 *   <li>Asks the coordinators twice a second, until the process may stop or the timeout expires.
 *   <li>A second SIGTERM ends the wait: the process stops at once, but still transfers its leaderships.
 * </ol>
 */
public final class SafeStop {
    private static final Logger LOG = Logger.getLogger(SafeStop.class);
    private static final long POLL_INTERVAL_MS = 500;

    /**
     * Callback that asks the coordinators whether this process may shut down. If they are unreachable, it returns a
     * denial with that reason instead of throwing.
     */
    @FunctionalInterface
    public interface Question {
        GateAnswer ask() throws InterruptedException;
    }

    private final AtomicBoolean signalled = new AtomicBoolean();

    /**
     * Creates an instance for a shutdown that has begun, usually on SIGTERM. Installs a signal handler, so that a
     * second SIGTERM makes the shutdown proceed without the coordinators' permission.
     */
    public static SafeStop hurriedBySignal() {
        SafeStop stop = new SafeStop();
        Signal.handle(new Signal("TERM"), again -> stop.endWait());
        return stop;
    }

    /**
     * Makes {@link #await} stop waiting for the coordinators to confirm that the cluster can spare this process, so
     * that the shutdown proceeds. Called on a second SIGTERM. Thread-safe.
     */
    void endWait() {
        signalled.set(true);
    }

    /**
     * Blocks until the coordinators permit this process to shut down, for at most {@code timeoutMs}.
     *
     * @return whether the permission was given
     */
    public boolean await(Question request, long timeoutMs) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        List<String> reported = List.of();
        while (!signalled.get() && System.nanoTime() - endNanos < 0) {
            GateAnswer response = request.ask();
            if (response.reasons().isEmpty()) {
                return true;
            }
            if (!response.reasons().equals(reported)) {
                reported = response.reasons();
                LOG.infof(
                        "stop requested, but the cluster still needs this process; still serving until it may stop: %s",
                        String.join("; ", reported));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS));
        }
        if (timeoutMs > 0) {
            LOG.warnf(
                    "stopping although the cluster still needs this process%s: %s",
                    signalled.get() ? ", because of a second signal" : " after " + timeoutMs + " ms",
                    String.join("; ", reported));
        }
        return false;
    }
}
