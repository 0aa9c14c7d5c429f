package dev.ashlar.store.forward;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;

/**
 * Requests of one event loop that other stores have not responded to yet.
 *
 * <p>A store that is cut off or hangs never responds, while its connections look alive. Once its shard has another
 * leader, the store can only respond with what was decided before. It has {@link #GRACE_MS} to do so. Then the response
 * counts as lost, and the connection is closed. A leader that hands over in order responds far sooner.
 *
 * <p>A request that nobody waits for any more is aborted too, so that the other store stops working on it. That happens
 * only after a second: most requests end sooner by themselves, and keep their connection.
 *
 * <p>Not thread-safe: each event loop has an instance. No timer runs while no response is awaited.
 */
final class AwaitedAnswers {
    private static final long CHECK_INTERVAL_MS = 100;

    /**
     * Number of checks before a response counts as lost. On an overloaded machine the checks are rarer, and the wait is
     * longer.
     */
    private static final int CHECKS_MAX = 4;

    /** Minimum time that a store has to respond after its shard has got another leader, in milliseconds. */
    static final long GRACE_MS = CHECKS_MAX * CHECK_INTERVAL_MS;

    /** Time without any message, in nanoseconds, after which a store counts as silent. */
    private static final long SILENT_NANOS = 1_000_000_000;

    private final Vertx vertx;
    private final Leaders leaders;
    private final Set<Awaited> awaited = new LinkedHashSet<>();
    /** Time of the last response of each store. */
    private final Map<String, Long> answeredNanos = new HashMap<>();
    /** Time of the last failed connection to each store. */
    private final Map<String, Long> unreachableNanos = new HashMap<>();

    /** Time at which a proxy has last responded in the place of each store. */
    private final Map<String, Long> displacedNanos = new HashMap<>();

    private boolean scheduled;

    AwaitedAnswers(Vertx vertx, Leaders leaders) {
        this.vertx = vertx;
        this.leaders = leaders;
    }

    /** Adds a request, which stays until {@link #done}. */
    Awaited add(HttpClientRequest request, int shard, String address, BooleanSupplier isAbandoned) {
        Awaited added = new Awaited(request, shard, address, leaders.node(shard), isAbandoned);
        awaited.add(added);
        scheduleCheck();
        return added;
    }

    /** Removes a request, which has a response or has failed. */
    void done(Awaited one, boolean answered) {
        awaited.remove(one);
        if (answered) {
            answeredNanos.put(one.address, System.nanoTime());
            unreachableNanos.remove(one.address);
            displacedNanos.remove(one.address);
        }
    }

    /**
     * Notes that a proxy or another cluster has responded in a store's place. Each further write to a proxy would get
     * an unknown outcome.
     */
    void displaced(String address) {
        unreachable(address);
        displacedNanos.put(address, System.nanoTime());
    }

    void unreachable(String address) {
        unreachableNanos.put(address, System.nanoTime());
    }

    /**
     * Whether a store seems to be down or to stand still: it could not be reached a moment ago, or has not responded since
     * a request that waits for long.
     */
    boolean isSilent(String address) {
        long nowNanos = System.nanoTime();
        Long unreachable = unreachableNanos.get(address);
        if (unreachable != null && nowNanos - unreachable < SILENT_NANOS) {
            return true;
        }
        return isOverdue(address, nowNanos - SILENT_NANOS);
    }

    /**
     * Whether a store has sent no response since a request that is older than one check interval, or that a proxy has
     * just responded.
     */
    boolean isOverdue(String address) {
        long nowNanos = System.nanoTime();
        Long displaced = displacedNanos.get(address);
        return (displaced != null && nowNanos - displaced < SILENT_NANOS)
                || isOverdue(address, nowNanos - CHECK_INTERVAL_MS * 1_000_000);
    }

    private boolean isOverdue(String address, long sentBeforeNanos) {
        return awaited.stream()
                .takeWhile(one -> sentBeforeNanos - one.sentNanos > 0)
                .anyMatch(one -> one.address.equals(address) && hasAnsweredNothingSince(one));
    }

    private boolean hasAnsweredNothingSince(Awaited one) {
        Long answered = answeredNanos.get(one.address);
        return answered == null || answered - one.sentNanos < 0;
    }

    private void scheduleCheck() {
        if (!scheduled && !awaited.isEmpty()) {
            scheduled = true;
            vertx.setTimer(CHECK_INTERVAL_MS, now -> check());
        }
    }

    private void check() {
        scheduled = false;
        long nowNanos = System.nanoTime();
        for (Awaited one : List.copyOf(awaited)) {
            if (nowNanos - one.sentNanos > SILENT_NANOS && one.isAbandoned.getAsBoolean()) {
                if (hasAnsweredNothingSince(one)) {
                    // Otherwise impatient clients would hide that the store is silent.
                    unreachable(one.address);
                }
                awaited.remove(one);
                one.request.reset();
            } else if (!leaders.hasMovedFrom(one.shard, one.address, one.leaderBefore)) {
                one.checks = 0;
            } else if (++one.checks > CHECKS_MAX) {
                awaited.remove(one);
                one.request.reset();
            }
        }
        scheduleCheck();
    }

    /** Request without a response; compared by identity. */
    static final class Awaited {
        private final HttpClientRequest request;
        private final int shard;
        private final String address;
        private final String leaderBefore;
        private final BooleanSupplier isAbandoned;
        private final long sentNanos = System.nanoTime();
        /** Number of checks since the shard has another leader. */
        private int checks;

        private Awaited(
                HttpClientRequest request,
                int shard,
                String address,
                String leaderBefore,
                BooleanSupplier isAbandoned) {
            this.request = request;
            this.shard = shard;
            this.address = address;
            this.leaderBefore = leaderBefore;
            this.isAbandoned = isAbandoned;
        }
    }
}
