package dev.ashlar.store.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jakarta.inject.Singleton;

/**
 * Sends clients elsewhere before the API closes (S6).
 *
 * <ol>
 *   <li>From the beginning of a stop every answer says {@code Connection: close}: a client that keeps connections open
 *       makes its next request to another store, instead of writing into a connection that is being closed.
 *   <li>Once the leaderships have moved, requests are still answered until none has come for {@value #QUIET_MS} ms, at
 *       most for a given time: balancers learn of a stop a moment later than the store.
 *   <li>On Kubernetes the store also waits until the kubelet has found it not ready. While all pods of a Service are being
 *       deleted, the Service sends requests to those that are ready.
 * </ol>
 *
 * <p>Any thread.
 */
@Singleton
public class ConnectionDrain {
    private static final long QUIET_MS = 300;
    private static final long LOOK_MS = 20;
    /** Probes that must find a pod not ready: {@code failure-threshold} of the manifests. */
    private static final int PROBES = 2;
    /** Time after them in which every node takes the pod out of its Services: kube-proxy writes its rules once a second. */
    private static final long SPREAD_MS = 1_000;

    private volatile boolean leaving;
    private volatile long lastRequestNanos;
    private volatile boolean isProbed;
    private volatile int probes;
    private volatile long lastProbeNanos;

    /** Whether answers are to close their connections. Notes the request for which it is asked. */
    public boolean asked() {
        if (!leaving) {
            return false;
        }
        lastRequestNanos = System.nanoTime();
        return true;
    }

    public void begin() {
        begin(System.nanoTime());
    }

    void begin(long nowNanos) {
        lastRequestNanos = nowNanos;
        leaving = true;
    }

    /** Notes that the kubelet has asked whether the store is ready. Calls come one after the other. */
    public void probed() {
        probed(System.nanoTime());
    }

    void probed(long nowNanos) {
        isProbed = true;
        if (leaving && probes < PROBES) {
            lastProbeNanos = nowNanos;
            probes++;
        }
    }

    /** Blocks until requests have ceased, at most {@code timeoutMs}. */
    public void await(long timeoutMs) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (System.nanoTime() - endNanos < 0 && !isOver(System.nanoTime())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
        }
    }

    boolean isOver(long nowNanos) {
        boolean isKnown = !isProbed
                || (probes == PROBES && nowNanos - lastProbeNanos >= TimeUnit.MILLISECONDS.toNanos(SPREAD_MS));
        return isKnown && nowNanos - lastRequestNanos >= TimeUnit.MILLISECONDS.toNanos(QUIET_MS);
    }
}
