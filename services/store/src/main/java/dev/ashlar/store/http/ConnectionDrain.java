package dev.ashlar.store.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jakarta.inject.Singleton;

/**
 * Connection draining: moves clients to other stores before this store shuts down (promise S6 in docs/architecture.md).
 *
 * <ol>
 *   <li>Once shutdown begins, every response has {@code Connection: close}. A keep-alive client then reconnects, so a
 *       load balancer can pick another store, and sends no request into a closing connection.
 *   <li>After transferring its Raft leaderships, the store serves requests until none has arrived for
 *       {@value #QUIET_MS} ms, or until a timeout. Load balancers learn of a shutdown a little later than the store.
 *   <li>On Kubernetes the store also waits until the kubelet has found it not ready. If all pods of a Service are
 *       terminating, the Service keeps sending requests to any pod that is still marked ready.
 * </ol>
 *
 * <p>Thread-safe.
 */
@Singleton
public class ConnectionDrain {
    private static final long QUIET_MS = 300;
    private static final long POLL_MS = 20;
    /**
     * Number of failed readiness probes after which Kubernetes marks the pod not ready. Must match the probe's
     * {@code failureThreshold}.
     */
    private static final int PROBES = 2;
    /** Time for all nodes to remove an unready pod from its Services. kube-proxy writes its rules once a second. */
    private static final long PROPAGATION_MS = 1_000;

    private volatile boolean draining;
    private volatile long lastRequestNanos;
    private volatile boolean isProbed;
    private volatile int probes;
    private volatile long lastProbeNanos;

    /**
     * Whether the store is draining its connections. Call once for each request: the method also records the request's
     * arrival, since draining ends when requests stop arriving.
     */
    public boolean isDraining() {
        if (!draining) {
            return false;
        }
        arrived();
        return true;
    }

    /** Records the arrival of a request, on either port, while the store is draining. */
    public void arrived() {
        lastRequestNanos = System.nanoTime();
    }

    public void begin() {
        begin(System.nanoTime());
    }

    void begin(long nowNanos) {
        lastRequestNanos = nowNanos;
        draining = true;
    }

    /**
     * Records a readiness probe of the kubelet. Draining lasts until enough probes have failed for Kubernetes to stop
     * routing requests to this pod. Calls must not overlap.
     */
    public void probed() {
        probed(System.nanoTime());
    }

    void probed(long nowNanos) {
        isProbed = true;
        if (draining && probes < PROBES) {
            lastProbeNanos = nowNanos;
            probes++;
        }
    }

    /**
     * Blocks until no new request has reached this store for {@value #QUIET_MS} ms and, on Kubernetes, the pod has had
     * time to leave its Services. Waits at most {@code timeoutMs}.
     */
    public void await(long timeoutMs) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (System.nanoTime() - endNanos < 0 && !isOver(System.nanoTime())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
    }

    boolean isOver(long nowNanos) {
        boolean isKnown = !isProbed
                || (probes == PROBES && nowNanos - lastProbeNanos >= TimeUnit.MILLISECONDS.toNanos(PROPAGATION_MS));
        return isKnown && nowNanos - lastRequestNanos >= TimeUnit.MILLISECONDS.toNanos(QUIET_MS);
    }
}
