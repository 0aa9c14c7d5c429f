package dev.ashlar.common.admission;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * Adaptive limit on the requests of one keyspace that are in flight, on the HTTP port and etcd's port together.
 *
 * <ol>
 *   <li>Latency is measured in time windows. When the requests of a window took longer than the target on average, the
 *       limit goes down by a tenth, unless another keyspace has caused the delay.
 *   <li>When the requests met the target and the limit was reached, the limit goes up by a twentieth, at least by one.
 *   <li>The limit stays between its minimum and maximum. Requests from peers may use twice the limit: they have been
 *       admitted once already, and a refusal would waste work in two processes.
 *   <li>Each request also counts in an account of the budget, which both ports share. No request begins while unsent
 *       responses fill that account.
 *   <li>Beyond the limit, HTTP requests are refused ({@link #tryBegin}). etcd's clients do not retry a refusal, so
 *       their requests queue ({@link #enqueue}). Each port may always use half of the limit, so that neither starves
 *       the other.
 * </ol>
 *
 * <p>Callers pass in the current time. Thread-safe.
 */
public final class ConcurrencyLimit {
    /**
     * Number of requests on etcd's port that may be in flight without queueing, whatever the limit. A slow disk needs
     * large batches, and a lower limit would only add latency.
     */
    public static final int UNQUEUED_MIN = 256;

    private static final int WINDOW_REQUESTS_MIN = 50;
    private static final long WINDOW_NANOS = 250_000_000;
    private static final double DOWN = 0.9;
    private static final double UP = 0.05;

    private final int min;
    private final int max;
    private final long targetNanos;
    private final Account account;
    private final Reservation requests;
    private final BooleanSupplier isDelayedByOthers;
    private final Queue<Runnable> queue = new ArrayDeque<>();

    /** Number of the requests in {@link #inFlight} that came through etcd's port. */
    private int entered;

    private int limit;
    private int inFlight;
    private int peak;
    private long windowStartNanos;
    private long windowSumNanos;
    private int windowRequests;
    private boolean windowOpen;

    /**
     * Creates a limit that starts at {@code max}.
     *
     * @param min at least 1
     * @param targetNanos how long requests may take on average
     */
    public ConcurrencyLimit(int min, int max, long targetNanos, Account account, BooleanSupplier isDelayedByOthers) {
        this.isDelayedByOthers = isDelayedByOthers;
        this.account = account;
        this.requests = account.empty(Resource.REQUESTS);
        this.min = Math.min(min, max);
        this.max = max;
        this.targetNanos = targetNanos;
        this.limit = max;
    }

    /** Admits an HTTP request if the limit allows it. After true, call {@link #ended} exactly once. */
    public synchronized boolean tryBegin(boolean ofPeer) {
        int allowed = ofPeer ? 2 * limit : limit;
        if (inFlight >= allowed && inFlight - entered >= allowed / 2) {
            peak = inFlight;
            return false;
        }
        if (ofPeer) {
            requests.resize(inFlight - entered + 1);
        } else if (!account.hasRoom(Resource.RESPONSE_BYTES) || !(requests.tryGrow(1) || passesQueue())) {
            return false;
        }
        inFlight++;
        peak = Math.max(peak, inFlight);
        return true;
    }

    /**
     * Counts an HTTP request in the account ahead of the waiting requests of etcd's port, which would otherwise take
     * all capacity that becomes free. Returns false if none waits, or if HTTP requests already use half of the limit.
     */
    private boolean passesQueue() {
        boolean passes = inFlight - entered < limit / 2 && account.isWaiting(Resource.REQUESTS);
        if (passes) {
            requests.resize(inFlight - entered + 1);
        }
        return passes;
    }

    /** Records the end and the latency of a request that {@link #tryBegin} admitted. */
    public synchronized void ended(long tookNanos, long nowNanos) {
        requests.release(1);
        finish(tookNanos, nowNanos);
    }

    /**
     * Admits a request of etcd's port if it need not queue; then {@link #left} is to be called exactly once. The caller
     * has counted the request in the account, which bounds the queue.
     */
    public synchronized boolean tryEnter() {
        if (inFlight >= limit && entered >= Math.max(UNQUEUED_MIN, limit / 2)) {
            return false;
        }
        entered++;
        inFlight++;
        peak = Math.max(peak, inFlight);
        return true;
    }

    /**
     * Queues a request of etcd's port until the limit admits it.
     *
     * @param admitted runs once the request is admitted, on any thread and under this lock, so it must only schedule
     *     work
     */
    public synchronized void enqueue(Runnable admitted) {
        queue.add(admitted);
        admitQueued();
    }

    /** Records the end of a request of etcd's port. {@code tookNanos} excludes its time in the queue. */
    public synchronized void left(long tookNanos, long nowNanos) {
        entered--;
        finish(tookNanos, nowNanos);
    }

    private void admitQueued() {
        while (!queue.isEmpty() && tryEnter()) {
            queue.remove().run();
        }
    }

    private void finish(long tookNanos, long nowNanos) {
        inFlight--;
        if (!windowOpen) {
            windowOpen = true;
            windowStartNanos = nowNanos;
        }
        windowSumNanos += tookNanos;
        windowRequests++;
        if (windowRequests >= WINDOW_REQUESTS_MIN && nowNanos - windowStartNanos >= WINDOW_NANOS) {
            adapt();
        }
        admitQueued();
    }

    private void adapt() {
        if (windowSumNanos / windowRequests > targetNanos && !isDelayedByOthers.getAsBoolean()) {
            limit = Math.max(min, (int) (limit * DOWN));
        } else if (peak >= limit) {
            limit = Math.min(max, limit + Math.max(1, (int) (limit * UP)));
        }
        windowOpen = false;
        windowSumNanos = 0;
        windowRequests = 0;
        peak = inFlight;
    }

    /** Requests that may be in flight at this moment. */
    public synchronized int limit() {
        return limit;
    }

    /** Requests that are in flight. */
    public synchronized int inFlight() {
        return inFlight;
    }
}
