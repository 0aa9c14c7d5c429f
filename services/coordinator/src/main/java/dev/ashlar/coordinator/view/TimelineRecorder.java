package dev.ashlar.coordinator.view;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.common.cluster.Timeline.PhaseChange;
import dev.ashlar.common.cluster.Timeline.Sample;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.journal.VisibleEvents;
import dev.ashlar.coordinator.membership.Timing;

/**
 * Builds the {@link Timeline} from successive views of the cluster. It is kept in memory: a follower
 * {@linkplain #adopt adopts} the leader's timeline now and then, and continues it after an election. Thread-safe.
 */
public final class TimelineRecorder {
    static final long WINDOW_MS = 900_000;
    static final long STEP_MS = 5_000;
    static final int CHANGES_MAX = 2_000;
    static final int EVENTS_MAX = 100;

    private static final Set<String> OTHER_EVENTS =
            Set.of("stop_held", EventKinds.SHARD_LEADER_LOST, EventKinds.SHARD_SERVES, EventKinds.CLUSTER_UNOBSERVED);

    /** Longest time between two views that is no gap. It covers the age of a follower's copy, and an election. */
    static final long GAP_MS = 7_000;

    /** Two times of a heartbeat that are closer than this are of one heartbeat, read from two clocks. */
    private static final long SAME_HEARTBEAT_MS = 100;

    /** The last heartbeat of a store process, with the request rate since the one before. */
    private record Reading(long incarnation, long atMs, StoreLoad load, double requestsPerS) {}

    /** The sample that is being collected. */
    private static final class Step {
        long atMs;
        int views;
        double requestsPerSSum;
        double failed;
        long p99Ms;
        int restarts;
        int leaderChanges;

        Sample sample() {
            return new Sample(
                    atMs,
                    Math.round(10 * requestsPerSSum / views) / 10.0,
                    (long) Math.ceil(failed),
                    p99Ms,
                    restarts,
                    leaderChanges);
        }
    }

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final List<PhaseChange> changes = new ArrayList<>();
    private final Map<String, PhaseChange> lastChanges = new HashMap<>();
    private final Map<String, Reading> readings = new HashMap<>();
    private final Map<String, Long> incarnations = new HashMap<>();
    private final Map<Integer, Integer> terms = new HashMap<>();
    private Step step = new Step();
    private long nowMs;
    private long gapEndMs;

    /**
     * Adds the leader's view at a time of the wall clock. The phases in a gap before it are unknown.
     *
     * @return the length of that gap in milliseconds; 0 without one
     */
    public synchronized long record(ClusterView view, long wallMs) {
        long gapMs = nowMs > 0 && wallMs - nowMs > GAP_MS ? wallMs - nowMs : 0;
        if (gapMs > 0) {
            gapEndMs = wallMs;
            lastChanges.replaceAll(
                    (name, last) -> new PhaseChange(nowMs, name, Phase.UNKNOWN.word(), last.version(), false));
            changes.addAll(lastChanges.values());
        }
        // The clock of a new leader may be behind that of the last one.
        nowMs = Math.max(nowMs, wallMs);
        long stepAtMs = nowMs - nowMs % STEP_MS;
        if (step.atMs != stepAtMs) {
            if (step.views > 0) {
                samples.add(step.sample());
            }
            step = new Step();
            step.atMs = stepAtMs;
        }
        step.views++;
        Set<String> present = new HashSet<>();
        for (StoreInfo store : view.stores()) {
            // A lost disk shares its name with the store that has replaced it.
            if (StoreState.of(store.state()) != StoreState.LOST) {
                present.add(store.name());
                // A process may register twice, so only an incarnation that has sent a heartbeat counts as a start.
                long incarnation = store.lastSeenMsAgo() < 0 ? 0 : store.incarnation();
                recordProcess(store.name(), incarnation, store.phase(), store.phaseReason(), store.version());
                recordLoad(store);
            }
        }
        for (CoordinatorInfo coordinator : view.coordinators()) {
            present.add(coordinator.name());
            recordProcess(
                    coordinator.name(),
                    coordinator.incarnation(),
                    coordinator.phase(),
                    coordinator.phaseReason(),
                    coordinator.version());
        }
        view.shards().forEach(this::recordLeader);
        trim(present);
        return gapMs;
    }

    private void recordProcess(String name, long incarnation, String phase, String reason, String version) {
        if (incarnation > 0) {
            Long before = incarnations.put(name, incarnation);
            step.restarts += before != null && before != incarnation ? 1 : 0;
        }
        boolean planned = reason.equals(Phase.PLANNED_STOP);
        PhaseChange last = lastChanges.get(name);
        // After a gap, a process that never stopped needs some seconds to find the leading coordinator.
        boolean mayBeSearching = Phase.of(phase) == Phase.DOWN && !planned && nowMs - gapEndMs < Timing.DOWN_AFTER_MS;
        if (Phase.of(phase) != Phase.UNKNOWN
                && !mayBeSearching
                && (last == null
                        || !last.phase().equals(phase)
                        || !last.version().equals(version)
                        || last.planned() != planned)) {
            PhaseChange change = new PhaseChange(nowMs, name, phase, version, planned);
            changes.add(change);
            lastChanges.put(name, change);
        }
    }

    /**
     * Rates come from the totals. The rates that stores report are averages over ten seconds, and would show a dip
     * whenever clients move from one store to another.
     */
    private void recordLoad(StoreInfo store) {
        if (store.lastSeenMsAgo() < 0 || Phase.of(store.phase()) == Phase.DOWN) {
            return;
        }
        StoreLoad load = store.load();
        long heardMs = nowMs - store.lastSeenMsAgo();
        Reading last = readings.get(store.name());
        if (last == null || last.incarnation() != store.incarnation()) {
            step.failed += last == null ? 0 : load.failedTotal();
            last = new Reading(store.incarnation(), heardMs, load, load.readsPerS() + load.writesPerS());
        } else if (heardMs - last.atMs() > SAME_HEARTBEAT_MS) {
            double seconds = (heardMs - last.atMs()) / 1_000.0;
            boolean hasTotals = load.requestsTotal() > 0;
            step.failed += hasTotals
                    ? Math.max(0, load.failedTotal() - last.load().failedTotal())
                    : load.failedPerS() * seconds;
            double requestsPerS = hasTotals
                    ? Math.max(0, load.requestsTotal() - last.load().requestsTotal()) / seconds
                    : load.readsPerS() + load.writesPerS();
            last = new Reading(store.incarnation(), heardMs, load, requestsPerS);
        }
        readings.put(store.name(), last);
        step.requestsPerSSum += last.requestsPerS();
        step.p99Ms = Math.max(step.p99Ms, load.p99Ms());
    }

    private void recordLeader(ShardInfo shard) {
        if (shard.leaderReplica() != 0) {
            Integer before = terms.get(shard.shard());
            step.leaderChanges += before != null && before < shard.term() ? 1 : 0;
            terms.merge(shard.shard(), shard.term(), Math::max);
        }
    }

    /** Forgets processes that have left the cluster, and what is older than the window. */
    private void trim(Set<String> present) {
        long fromMs = nowMs - WINDOW_MS;
        samples.removeIf(sample -> sample.atMs() < fromMs);
        lastChanges.keySet().retainAll(present);
        readings.keySet().retainAll(present);
        incarnations.keySet().retainAll(present);
        // Of the changes that are too old or too many, the last one of each process tells how its lane begins.
        Set<String> begun = new HashSet<>();
        int kept = 0;
        for (int i = changes.size() - 1; i >= 0; i--) {
            PhaseChange change = changes.get(i);
            boolean old = change.atMs() <= fromMs || kept >= CHANGES_MAX;
            if (!present.contains(change.process()) || (old && !begun.add(change.process()))) {
                changes.remove(i);
            } else {
                kept++;
            }
        }
    }

    /** Replaces everything by the timeline in the leader's view. A view without a timeline changes nothing. */
    public synchronized void adopt(ClusterView view) {
        Timeline timeline = view.timeline();
        if (timeline.samples().isEmpty()) {
            return;
        }
        changes.clear();
        changes.addAll(timeline.changes());
        lastChanges.clear();
        changes.forEach(change -> lastChanges.put(change.process(), change));
        readings.clear();
        nowMs = timeline.toMs();
        // This sets the incarnations, terms and totals from which the next view differs.
        record(view, nowMs);
        samples.clear();
        samples.addAll(timeline.samples());
        Sample open = samples.removeLast();
        step = new Step();
        step.atMs = open.atMs();
        step.views = 1;
        step.requestsPerSSum = open.requestsPerS();
        step.failed = (double) open.failed();
        step.p99Ms = open.p99Ms();
        step.restarts = open.restarts();
        step.leaderChanges = open.leaderChanges();
    }

    /** The timeline up to the last view, with the events of that time. */
    public synchronized Timeline timeline(Journal journal) {
        if (step.views == 0) {
            return Timeline.NONE;
        }
        List<Sample> all = new ArrayList<>(samples);
        all.add(step.sample());
        long fromMs = nowMs - WINDOW_MS;
        List<Event> events = journal.after(0, Limits.EVENTS_MAX).reversed().stream()
                .takeWhile(event -> event.atMs() >= fromMs)
                .filter(event -> event.kind().startsWith("store_")
                        || event.kind().startsWith("coordinator_")
                        || OTHER_EVENTS.contains(event.kind()))
                .limit(EVENTS_MAX)
                // Every token may read the timeline, also through a store.
                .map(VisibleEvents::withoutOperator)
                .toList();
        return new Timeline(fromMs, nowMs, STEP_MS, all, List.copyOf(changes), List.copyOf(events.reversed()));
    }
}
