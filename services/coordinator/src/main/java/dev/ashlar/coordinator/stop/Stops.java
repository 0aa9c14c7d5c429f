package dev.ashlar.coordinator.stop;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.StoreRecord;
import dev.ashlar.coordinator.stop.StoreStop.Question;

/**
 * Stores and coordinators that are stopping or wait to stop, as recorded since this coordinator became the leader.
 *
 * <ol>
 *   <li>A store that was allowed to stop counts as gone at once, until it has started again: its next heartbeat may be
 *       a second away, and another store may ask before that.
 *   <li>The store then transfers its leaderships, and has the permission {@linkplain #confirmStop confirmed}. If it gets no
 *       confirmation, it asks anew and so returns the permission.
 *   <li>A coordinator that was allowed to stop counts as gone for {@link #COORDINATOR_STOPS_MS}. After that time it is
 *       either silent or back.
 *   <li>When all stores are gone, the leading coordinator stops after the others, or {@link #COORDINATOR_STOPS_MS} after
 *       its first request. If it went first, the last one would have nobody to ask.
 *   <li>Processes that only wait to stop do not influence the response to others, so two processes never wait for each
 *       other.
 * </ol>
 *
 * <p>Times are of a monotonic clock, in milliseconds. Thread-safe.
 */
public final class Stops {
    /** Upper bound of the time from the permission to stop until the coordinator's process has ended. */
    static final long COORDINATOR_STOPS_MS = 10_000;

    /** How long after its last request to stop a store is listed as waiting. */
    private static final long WAITS_MS = 5_000;

    private static final long ANY_TIME = Long.MIN_VALUE;

    /** A store whose request to stop was refused. */
    private record Waiting(List<String> reasons, long askedMs) {}

    /** Stores that were allowed to stop, with the incarnation that asked. */
    private final Map<StoreId, Long> stores = new HashMap<>();

    /** Stores that have given up their leaderships to stop, with their incarnation. */
    private final Map<StoreId, Long> handedOver = new HashMap<>();

    /** When a store first asked for the confirmation of its present permission. */
    private final Map<StoreId, Long> confirmingSinceMs = new HashMap<>();

    private final Map<String, Long> coordinatorsSinceMs = new HashMap<>();
    /** When this coordinator first asked to stop itself after all stores had gone; 0 when it did not. */
    private long leaderAskedMs;

    private final Map<StoreId, Waiting> waiting = new HashMap<>();
    private final StopQuorum quorum = new StopQuorum();

    /** The gate of a store: whether all its shards would serve without it. Records nothing. */
    public synchronized GateAnswer mayStop(ClusterState state, Observed observed, StoreRecord store, long nowMs) {
        return GateAnswer.of(
                StoreStop.blockers(Question.GATE, state, observed, stopping(state), store, ANY_TIME, nowMs));
    }

    /** Responds to the request of a store process to stop. After a permission, the store counts as stopping. */
    public synchronized GateAnswer requestStop(ClusterState state, Observed observed, StoreRecord store, long nowMs) {
        if (confirmingSinceMs.remove(store.id()) != null) {
            stores.remove(store.id());
        }
        Set<StoreId> stopping = stopping(state);
        GateAnswer answer = GateAnswer.of(
                stopping.contains(store.id())
                        ? List.of()
                        : quorum.blockers(
                                store.id().toString(),
                                slow -> StoreStop.blockers(
                                        question(slow), state, observed, stopping, store, ANY_TIME, nowMs),
                                nowMs));
        if (answer.reasons().isEmpty()) {
            stores.put(store.id(), store.incarnation());
            waiting.remove(store.id());
        } else {
            waiting.put(store.id(), new Waiting(answer.reasons(), nowMs));
        }
        return answer;
    }

    /**
     * Whether a store's permission still holds by heartbeats that are newer than its first call of this method. Only those
     * show a disk that had just filled up, or a voter that cannot reach the new leader.
     */
    public synchronized GateAnswer confirmStop(ClusterState state, Observed observed, StoreRecord store, long nowMs) {
        handedOver.put(store.id(), store.incarnation());
        Set<StoreId> others = new HashSet<>(stopping(state));
        if (!others.remove(store.id())) {
            return GateAnswer.of(List.of("the permission to stop came from a former leading coordinator"));
        }
        long sinceMs = confirmingSinceMs.computeIfAbsent(store.id(), _ -> nowMs);
        // Among slow voters, the store has already waited for its permission.
        return GateAnswer.of(StoreStop.blockers(
                Question.STOP_AMONG_SLOW, state, observed, others, store, sinceMs + Timing.TRANSIT_MS, nowMs));
    }

    /** The stores that have given up their leaderships to stop, and have not started again. */
    public synchronized Set<StoreId> handedOver(ClusterState state) {
        Set<StoreId> current = withoutRestarted(handedOver, state);
        confirmingSinceMs.keySet().retainAll(current);
        return Set.copyOf(current);
    }

    private static Question question(boolean slowCounts) {
        return slowCounts ? Question.STOP_AMONG_SLOW : Question.STOP;
    }

    /** The stores that were allowed to stop and have not started again. */
    private Set<StoreId> stopping(ClusterState state) {
        return withoutRestarted(stores, state);
    }

    private static Set<StoreId> withoutRestarted(Map<StoreId, Long> incarnations, ClusterState state) {
        incarnations.entrySet().removeIf(entry -> state.store(entry.getKey())
                .filter(record -> record.incarnation() == entry.getValue())
                .isEmpty());
        return incarnations.keySet();
    }

    /**
     * Whether a coordinator may stop.
     *
     * @param ledMs for how long this coordinator has led, in milliseconds
     * @param storesGone see {@link CoordinatorStop#blockers}; the gate makes no such exception
     * @param asks whether the coordinator itself asks and stops after a permission, which is then recorded
     */
    public synchronized GateAnswer coordinatorStop(
            CoordinatorsSeen seen, long ledMs, boolean storesGone, String name, boolean asks, long nowMs) {
        coordinatorsSinceMs.values().removeIf(sinceMs -> nowMs - sinceMs >= COORDINATOR_STOPS_MS);
        if (storesGone && asks && name.equals(seen.leader())) {
            leaderAskedMs = leaderAskedMs == 0 ? nowMs : leaderAskedMs;
            List<String> others = seen.serving(coordinatorsSinceMs.keySet());
            if (!others.isEmpty() && nowMs - leaderAskedMs < COORDINATOR_STOPS_MS) {
                return GateAnswer.of(
                        List.of("the leading coordinator stops after the others: " + String.join(", ", others)));
            }
        }
        Set<String> stopping = coordinatorsSinceMs.keySet();
        GateAnswer answer = GateAnswer.of(
                asks
                        ? quorum.blockers(
                                name,
                                slow -> CoordinatorStop.blockers(
                                        seen, stopping, ledMs, storesGone, name, question(slow)),
                                nowMs)
                        : CoordinatorStop.blockers(seen, stopping, ledMs, false, name, Question.GATE));
        if (asks && answer.reasons().isEmpty()) {
            coordinatorsSinceMs.put(name, nowMs);
        }
        return answer;
    }

    /** Stores whose request to stop was refused within the last {@link #WAITS_MS}, with the reasons. */
    public synchronized Map<StoreId, List<String>> waitingStores(long nowMs) {
        waiting.values().removeIf(store -> nowMs - store.askedMs() >= WAITS_MS);
        return waiting.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue()
                .reasons()));
    }
}
