package dev.ashlar.coordinator.control;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.state.StoreRecord;
import dev.ashlar.coordinator.stop.Stops;

/**
 * State of one leadership of this coordinator: its observations, its pending proposals, and the events that it has
 * reported. Ends with the term.
 */
final class Session {
    private static final int RESULTS_MAX = 1_024;

    /** The newest event that a store process has sent. */
    private record LastNotice(long incarnation, long number) {}

    private final int term;
    private volatile Observations observations;
    private final Stops stops = new Stops();
    private final Map<Long, String> reportedResults = new LinkedHashMap<>();
    private final Set<String> reportedDamage = new HashSet<>();
    private final Set<String> reportedStops = new HashSet<>();
    private final Map<String, String> reportedCrashes = new HashMap<>();
    private final Map<StoreId, LastNotice> lastNotices = new HashMap<>();
    private final Map<StoreId, SeedState> seeds = new ConcurrentHashMap<>();
    private List<String> silentCoordinators = List.of();
    private NumberedView view;
    private CompletableFuture<Void> inFlight = CompletableFuture.completedFuture(null);

    Session(int term, long nowMs) {
        this.term = term;
        this.observations = new Observations(nowMs);
        this.view = NumberedView.first(term);
    }

    int term() {
        return term;
    }

    Observations observations() {
        return observations;
    }

    /** Forgets what was observed, as at the beginning of a term. */
    void observeAnew(long nowMs) {
        observations = new Observations(nowMs);
    }

    /** Coordinators that have become silent, or answer again, since the last call. */
    synchronized List<String> changed(List<String> silentNow) {
        List<String> changed = Stream.concat(
                        silentNow.stream().filter(name -> !silentCoordinators.contains(name)),
                        silentCoordinators.stream().filter(name -> !silentNow.contains(name)))
                .toList();
        silentCoordinators = List.copyOf(silentNow);
        return changed;
    }

    /** The seed that each store has reported last. */
    Map<StoreId, SeedState> seeds() {
        return seeds;
    }

    Stops stops() {
        return stops;
    }

    /**
     * Whether all proposals have been decided. Only then is the applied state the right base for the next decision.
     */
    synchronized boolean idle() {
        return inFlight.isDone();
    }

    synchronized void proposed(List<CompletableFuture<?>> outcomes) {
        inFlight = CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new));
    }

    /** The current view of the cluster for stores. Its number changes with its content. */
    synchronized NumberedView view(List<ShardInfo> shards, List<StoreInfo> stores) {
        view = view.next(shards, stores);
        return view;
    }

    /**
     * The events of a heartbeat that this leader has not received before. A store sends its events again when the
     * response to a heartbeat is late or lost.
     */
    synchronized List<StoreEvent> newNotices(StoreId store, HeartbeatRequest beat) {
        List<StoreEvent> notices = beat.notices();
        if (notices.isEmpty() || beat.firstNotice() <= 0) {
            return notices;
        }
        LastNotice last = lastNotices.get(store);
        long known = last != null && last.incarnation() == beat.incarnation() ? last.number() : 0;
        lastNotices.put(
                store, new LastNotice(beat.incarnation(), Math.max(known, beat.firstNotice() + notices.size() - 1)));
        return notices.subList(Math.clamp(known + 1 - beat.firstNotice(), 0, notices.size()), notices.size());
    }

    /** Whether this leader has not reported this crash of a coordinator yet. Marks it as reported. */
    synchronized boolean isNewCrash(String coordinator, String crash) {
        return !crash.equals(reportedCrashes.put(coordinator, crash));
    }

    /** Whether this leader has not reported this damaged replica yet. Marks it as reported. */
    synchronized boolean isNew(int shard, long replica) {
        return reportedDamage.add(shard + "#" + replica);
    }

    /** Whether this leader has not reported yet that this store process waits to stop. Marks it as reported. */
    synchronized boolean isNew(StoreRecord store) {
        return reportedStops.add(store.id() + "#" + store.incarnation());
    }

    /**
     * Whether a failed result has not been recorded yet. Stores get an order again with every heartbeat, and report the
     * same failure again.
     */
    synchronized boolean isNew(OrderResult result) {
        boolean news = !result.detail().equals(reportedResults.put(result.id(), result.detail()));
        if (reportedResults.size() > RESULTS_MAX) {
            reportedResults.remove(reportedResults.keySet().iterator().next());
        }
        return news;
    }
}
