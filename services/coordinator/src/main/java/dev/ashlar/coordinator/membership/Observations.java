package dev.ashlar.coordinator.membership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ReplicaRole;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Observations of stores and shards, collected from heartbeats while this coordinator leads.
 *
 * <ol>
 *   <li>A heartbeat replaces the previous one. A gap, or a new incarnation, starts a new series.
 *   <li>The leader of a shard is the one named by the newest term, whichever replica reports it. Reports without a
 *       leader change nothing: an election is running, and a lasting loss of the leader shows by the age of the last
 *       report.
 *   <li>The members of a shard are those of the newest membership that any replica reports as committed.
 *   <li>Each failed leadership transfer of a shard doubles the delay before the next one. The same holds for changes of
 *       its members.
 *   <li>{@link Integrity} compares the checksums that stores report of their replicas.
 *   <li>{@link MissingVoters} marks a voter as damaged when its running store does not report it for a while.
 * </ol>
 *
 * <p>Thread-safe. Reads no clock: the time is an argument of each call.
 */
public final class Observations {
    private final long leadingSinceMs;
    private final Map<StoreId, StoreSeen> stores = new HashMap<>();
    private final Map<Integer, LeaderSeen> leaders = new HashMap<>();
    private final Map<Integer, MembersSeen> members = new HashMap<>();
    private final Map<Long, Long> changesSinceMs = new HashMap<>();
    private final Map<StoreId, Registration> registrations = new HashMap<>();
    private final Backoff transfers = new Backoff();
    private final Backoff changes = new Backoff();
    private final Map<Integer, Integrity> integrity = new HashMap<>();
    private final MissingVoters missing = new MissingVoters();
    private final Map<StoreId, Long> lagEntries = new HashMap<>();
    private Map<Integer, Map<Long, String>> damaged = Map.of();
    /** Whether the stores that had registered before this coordinator led are known. */
    private boolean knowsRegistrations;

    /**
     * The registration of a store's current incarnation.
     *
     * @param sinceMs start of the time in which the store must send its first heartbeat
     * @param witnessed whether the store registered with this coordinator, not with the leader before it
     */
    private record Registration(long incarnation, long sinceMs, boolean witnessed) {}

    public Observations(long leadingSinceMs) {
        this.leadingSinceMs = leadingSinceMs;
    }

    /** Records a heartbeat that {@link Fencing} accepted. */
    public synchronized void onHeartbeat(ClusterState state, StoreId id, HeartbeatRequest beat, long nowMs) {
        StoreSeen before = stores.get(id);
        boolean goesOn = before != null
                && before.incarnation() == beat.incarnation()
                && nowMs - before.lastMs() <= Timing.GAP_MS;
        Optional<StoreSeen> series = goesOn ? Optional.of(before) : Optional.empty();
        Map<Integer, ReplicaReport> replicas = beat.replicas().stream()
                .filter(report -> isMapped(state, id, report))
                .collect(Collectors.toMap(ReplicaReport::shard, Function.identity(), (first, second) -> second));
        stores.put(
                id,
                new StoreSeen(
                        beat.incarnation(),
                        nowMs,
                        goesOn ? before.sinceMs() : nowMs,
                        StoreState.of(beat.state()),
                        replicas,
                        orphans(state, beat),
                        beat.alarms(),
                        beat.dataBytes(),
                        beat.diskFreeBytes(),
                        Readiness.of(beat.readiness()),
                        readySinceMs(beat, series, nowMs),
                        troubleMs(beat, series, nowMs),
                        beat.load(),
                        beat.rollout(),
                        beat.archive(),
                        beat.warnings(),
                        beat.node(),
                        SeedState.of(beat.seed()) == SeedState.STAGED));
        replicas.values().forEach(report -> {
            recordLeader(state, report, nowMs);
            recordMembers(report);
        });
        lagEntries.put(id, replicas.values().stream().mapToLong(this::lag).max().orElse(0));
        beat.checks().forEach(check -> recordCheck(state, id, check));
        missing.onHeartbeat(state, id, beat, nowMs);
    }

    /**
     * The lag of a replica whose report arrives now. The leader's commit index is older than this report, so the time
     * between two heartbeats does not count as lag.
     */
    private long lag(ReplicaReport report) {
        LeaderSeen leader = leaders.get(report.shard());
        return Math.max(report.lagEntries(), leader == null ? 0 : leader.commitIndex() - report.appliedIndex());
    }

    /** By store: the committed entries that its slowest replica had not applied at the last heartbeat. */
    public synchronized Map<StoreId, Long> lagEntries() {
        return Map.copyOf(lagEntries);
    }

    private static long readySinceMs(HeartbeatRequest beat, Optional<StoreSeen> before, long nowMs) {
        if (Readiness.of(beat.readiness()) == Readiness.STARTING) {
            return StoreSeen.NEVER;
        }
        return before.map(seen -> Math.min(seen.readySinceMs(), nowMs)).orElse(StoreSeen.ALWAYS);
    }

    private static Map<String, Long> troubleMs(HeartbeatRequest beat, Optional<StoreSeen> before, long nowMs) {
        Map<String, Long> told = new HashMap<>(before.map(StoreSeen::troubleMs).orElse(Map.of()));
        for (String alarm : beat.alarms()) {
            if (alarm.equals(Alarms.DISK_FULL)
                    || alarm.equals(Alarms.DISK_SLOW)
                    || alarm.equals(Alarms.DISK_DEGRADED)
                    || alarm.equals(Alarms.LINK_SLOW)
                    || alarm.startsWith(Alarms.NO_ROOM_FOR_SNAPSHOT)) {
                told.put(alarm, nowMs);
            }
        }
        told.values().removeIf(toldMs -> nowMs - toldMs > Timing.REPLICA_RETRY_MS);
        return told;
    }

    private void recordCheck(ClusterState state, StoreId id, ReplicaCheck check) {
        ShardRecord shard = state.shards().get(check.shard());
        boolean mapped = shard != null
                && shard.replica(check.replica())
                        .filter(replica -> replica.store().equals(id))
                        .isPresent();
        if (mapped) {
            integrity.computeIfAbsent(check.shard(), first -> new Integrity()).add(shard, check);
        }
    }

    /**
     * Updates the observations from the replicated state: notes when each running change and each incarnation was first
     * seen, determines which replicas are damaged, and forgets entities that the state no longer has.
     */
    public synchronized void refresh(ClusterState state, long nowMs) {
        SortedMap<Long, ShardChange> changes = state.changes();
        Set<Long> running = new HashSet<>();
        for (ShardChange change : changes.values()) {
            running.add(change.id());
            running.add(change.order());
        }
        running.forEach(id -> changesSinceMs.putIfAbsent(id, nowMs));
        changesSinceMs.keySet().retainAll(running);
        stores.keySet().removeIf(id -> state.store(id).isEmpty());
        registrations.keySet().removeIf(id -> state.store(id).isEmpty());
        lagEntries.keySet().removeIf(id -> state.store(id).isEmpty());
        state.presentStores().forEach(store -> recordRegistration(store, nowMs));
        knowsRegistrations = true;
        Map<Integer, Map<Long, String>> found = new HashMap<>();
        integrity.keySet().removeIf(shard -> !state.shards().containsKey(shard));
        integrity.forEach((shard, checks) -> {
            Map<Long, String> bad = checks.damaged(state.shards().get(shard));
            if (!bad.isEmpty()) {
                found.put(shard, bad);
            }
        });
        missing.overdue(state, nowMs)
                .forEach((shard, voters) -> found.merge(shard, voters, (known, more) -> {
                    Map<Long, String> both = new HashMap<>(more);
                    both.putAll(known);
                    return both;
                }));
        damaged = found;
    }

    /**
     * Notes the current incarnation of a store. If the previous incarnation registered while this coordinator led and
     * never sent a heartbeat, the new one inherits its waiting time: a store that only ever registers must still be
     * marked as down. An incarnation from before this leadership may have sent heartbeats to the previous leader, so
     * its successor starts anew.
     */
    private void recordRegistration(StoreRecord store, long nowMs) {
        Registration known = registrations.get(store.id());
        if (known != null && known.incarnation() == store.incarnation()) {
            return;
        }
        StoreSeen seen = stores.get(store.id());
        boolean unheard =
                known != null && known.witnessed() && (seen == null || seen.incarnation() < known.incarnation());
        registrations.put(
                store.id(),
                new Registration(store.incarnation(), unheard ? known.sinceMs() : nowMs, knowsRegistrations));
    }

    /** Records the end of a leadership transfer. */
    public synchronized void transferEnded(int shard, boolean ok, long nowMs) {
        transfers.record(shard, ok, nowMs);
    }

    /**
     * Records the end of a change. A successful removal does not reset the backoff: removing the leftovers of a failed
     * change does not make the next change more likely to succeed.
     */
    public synchronized void changeEnded(ShardChange change, boolean ok, long nowMs) {
        if (!ok || !change.kind().equals(ShardChange.REMOVE)) {
            (change.changesMembers() ? changes : transfers).record(change.shard(), ok, nowMs);
        }
    }

    public synchronized Observed snapshot() {
        Map<StoreId, Long> registeredSinceMs = new HashMap<>();
        registrations.forEach((id, registration) -> registeredSinceMs.put(id, registration.sinceMs()));
        return new Observed(
                leadingSinceMs,
                stores,
                leaders,
                members,
                changesSinceMs,
                transfers.notBeforeMs(),
                changes.notBeforeMs(),
                damaged,
                registeredSinceMs);
    }

    private static boolean isMapped(ClusterState state, StoreId id, ReplicaReport report) {
        ShardRecord shard = state.shards().get(report.shard());
        return shard != null
                && shard.replica(report.replica())
                        .filter(replica -> replica.store().equals(id))
                        .isPresent();
    }

    /**
     * Replicas that a store still has, running or not, although their shards' groups have removed them. Replica numbers
     * that the map has never assigned are ignored.
     */
    private static List<ClusterCommand.ReplicaRef> orphans(ClusterState state, HeartbeatRequest beat) {
        return Stream.concat(
                        beat.replicas().stream()
                                .map(report -> new ClusterCommand.ReplicaRef(report.shard(), report.replica())),
                        beat.checks().stream()
                                .map(check -> new ClusterCommand.ReplicaRef(check.shard(), check.replica())))
                .distinct()
                .filter(ref -> {
                    ShardRecord shard = state.shards().get(ref.shard());
                    return shard != null && shard.isFormer(ref.replica());
                })
                .toList();
    }

    private void recordMembers(ReplicaReport report) {
        MembersSeen before = members.get(report.shard());
        if (MembersSeen.isCommitted(report) && (before == null || before.index() < report.membersIndex())) {
            members.put(report.shard(), new MembersSeen(report.membersIndex(), report.members()));
        }
    }

    private void recordLeader(ClusterState state, ReplicaReport report, long nowMs) {
        boolean leads = report.is(ReplicaRole.LEADER);
        long named = leads ? report.replica() : report.leaderReplica();
        if (named == 0 || state.shards().get(report.shard()).replica(named).isEmpty()) {
            return;
        }
        LeaderSeen before = leaders.get(report.shard());
        if (before != null && before.term() > report.term()) {
            return;
        }
        boolean same = before != null && before.term() == report.term() && before.replica() == named;
        // Keep the commit index of the previous leader, since its entries stay committed. With 0 no replica would seem
        // to lag until the new leader reports.
        long commitIndex = leads ? report.commitIndex() : before == null ? 0 : before.commitIndex();
        long revision = leads ? report.revision() : same ? before.revision() : 0;
        ShardFormat data = leads || before == null ? report.data() : before.data();
        leaders.put(
                report.shard(),
                new LeaderSeen(
                        named, report.term(), same ? before.sinceMs() : nowMs, nowMs, commitIndex, revision, data));
    }
}
