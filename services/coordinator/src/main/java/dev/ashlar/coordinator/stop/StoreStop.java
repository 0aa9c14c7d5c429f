package dev.ashlar.coordinator.stop;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.membership.VoterHealth.Cause;
import dev.ashlar.coordinator.membership.VoterHealth.Grade;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Rule of the safe stop for stores: a store must not stop while a shard on it would lose its majority (S7).
 *
 * <ol>
 *   <li>Each shard in which the store votes needs a leader and a majority of healthy voters
 *       ({@link VoterHealth}) on other stores, which are not stopping and have been ready for {@link #READY_MS}.
 *   <li>At most one store of a shard stops at a time, even if the shard could spare two.
 *   <li>A shard that is meant to have one or two voters never has a majority without this store, so it does not delay
 *       the stop.
 *   <li>A shard that cannot commit even with this store does not delay the stop either: waiting protects nothing and
 *       holds up the repair. For this rule a store counts as gone only after {@link #GONE_MS} of silence. A shard
 *       without a leader for that long has no majority, whichever stores send heartbeats.
 *   <li>A leader that has led for less than {@link #COLLECT_MS} does not know which stops the leader before it allowed,
 *       so it refuses.
 *   <li>In a shard without a majority of healthy voters, slow or stalled ones may count: see {@link StopQuorum}.
 * </ol>
 *
 * <p>The exceptions 3, 4 and 6 are for a process that has to end, and for which waiting is in vain. The gate asks whether a
 * stop is harmless, so it makes none of them.
 */
public final class StoreStop {
    /** Who asks. */
    enum Question {
        /** A store that was told to stop: is waiting of use? */
        STOP,
        /** The same, when slow voters may count. */
        STOP_AMONG_SLOW,
        /** A person or a script: would every shard of the store serve without it? */
        GATE
    }

    /**
     * How long a new leader refuses stops: the previous leader's permission may be on its way for some seconds, and the
     * reports that it was based on are some seconds older.
     */
    static final long COLLECT_MS = 10_000;

    /**
     * Silence after which a store counts as gone: longer than an election or the start of a process takes on a busy
     * machine.
     */
    public static final long GONE_MS = 30_000;

    /**
     * How long a store must have been ready to count: one readiness probe and the time until load balancers have its
     * result. Clients need another store before this one goes.
     */
    static final long READY_MS = 3_000;

    private final Question question;
    private final ClusterState state;
    private final Observed observed;
    private final Set<StoreId> stopping;
    private final StoreRecord store;
    private final long reportedSinceMs;
    private final long nowMs;
    private final ShardReasons reasons = new ShardReasons();

    private StoreStop(
            Question question,
            ClusterState state,
            Observed observed,
            Set<StoreId> stopping,
            StoreRecord store,
            long reportedSinceMs,
            long nowMs) {
        this.question = question;
        this.state = state;
        this.observed = observed;
        this.stopping = stopping;
        this.store = store;
        this.reportedSinceMs = reportedSinceMs;
        this.nowMs = nowMs;
    }

    /**
     * Reasons against the stop, one line each; empty when the store may stop.
     *
     * @param stopping stores that were allowed to stop
     * @param reportedSinceMs a voter counts only if its store has sent a heartbeat since this time
     */
    static List<String> blockers(
            Question question,
            ClusterState state,
            Observed observed,
            Set<StoreId> stopping,
            StoreRecord store,
            long reportedSinceMs,
            long nowMs) {
        List<ShardRecord> votes = state.shards().values().stream()
                .filter(shard -> shard.on(store.id())
                        .filter(replica -> replica.kind() == ReplicaRecord.Kind.VOTER)
                        .isPresent())
                .toList();
        long ledMs = nowMs - observed.leadingSinceMs();
        if (!votes.isEmpty() && ledMs < COLLECT_MS) {
            return List.of("the leading coordinator was elected " + ledMs / 1_000
                    + " s ago and is still collecting heartbeats");
        }
        StoreStop stop = new StoreStop(question, state, observed, stopping, store, reportedSinceMs, nowMs);
        votes.forEach(stop::checkShard);
        return stop.reasons.lines();
    }

    private void checkShard(ShardRecord shard) {
        List<ReplicaRecord> voters = shard.replicas().stream()
                .filter(replica -> replica.kind() == ReplicaRecord.Kind.VOTER)
                .toList();
        int wanted = Math.max(voters.size(), state.replicasWanted());
        int majority = voters.size() / 2 + 1;
        Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs);
        // A leader commits with half of an even number of voters. Only an election needs the majority.
        int serving = leader.isPresent() ? Math.ceilDiv(voters.size(), 2) : majority;
        boolean waitingIsInVain = wanted <= 2
                || (leader.isEmpty() && leaderlessMs(shard) >= GONE_MS)
                || voters.stream().filter(voter -> !isGone(shard, voter)).count() < serving;
        if (waitingIsInVain && question != Question.GATE) {
            return;
        }
        Map<StoreId, VoterHealth> health = new LinkedHashMap<>();
        voters.forEach(voter -> health.put(voter.store(), health(shard, voter)));
        Grade required = question == Question.GATE
                ? Grade.HEALTHY
                : StopQuorum.requiredGrade(health.values(), question == Question.STOP_AMONG_SLOW);
        health.remove(store.id());
        List<String> missing = health.entrySet().stream()
                .filter(other -> !other.getValue().isAtLeast(required))
                .map(other -> sentence(other.getKey(), other.getValue()))
                .toList();
        boolean another = health.keySet().stream().anyMatch(this::isStopping);
        if (leader.isEmpty()) {
            reasons.add(shard.shard(), "no leader");
        }
        if (health.size() - missing.size() < majority || another) {
            missing.forEach(why -> reasons.add(shard.shard(), why));
            if (missing.isEmpty()) {
                reasons.add(
                        shard.shard(),
                        voters.size() < wanted
                                ? voters.size() + " of " + wanted + " voters"
                                : "of " + wanted + (wanted == 1 ? " voter" : " voters")
                                        + " none may be missing: no majority would be left");
            }
        }
    }

    private long leaderlessMs(ShardRecord shard) {
        LeaderSeen last = observed.leaders().get(shard.shard());
        return nowMs - Math.max(observed.leadingSinceMs(), last == null ? 0 : last.heardMs());
    }

    /**
     * Whether waiting a moment would not bring a voter back: its store is silent or lost, or runs without the replica.
     */
    private boolean isGone(ShardRecord shard, ReplicaRecord voter) {
        Optional<StoreRecord> on = state.store(voter.store()).filter(s -> s.presence() != Presence.LOST);
        if (on.isEmpty()) {
            return true;
        }
        Optional<StoreSeen> seen = observed.store(voter.store())
                .filter(s -> s.incarnation() == on.get().incarnation());
        boolean isStuck = seen.filter(
                        s -> s.steadyAt(nowMs) && report(s, shard, voter).isEmpty())
                .isPresent();
        boolean stores =
                new ShardHealth(state, shard, observed, nowMs).of(voter).isAtLeast(Grade.SLOW);
        return silentMs(voter.store(), seen) >= GONE_MS || (isStuck && !stores);
    }

    /**
     * Time since the store was last heard. For a store that has just registered, the time since then: it opens its
     * replicas before it sends its first heartbeat.
     */
    private long silentMs(StoreId id, Optional<StoreSeen> seen) {
        long registeredMs = observed.registeredSinceMs().getOrDefault(id, observed.leadingSinceMs());
        return nowMs - seen.map(StoreSeen::lastMs).orElse(Math.max(registeredMs, observed.leadingSinceMs()));
    }

    /**
     * Whether a store is shutting down. A store that was allowed to stop counts as stopping until it has been silent
     * for {@link Timing#DOWN_AFTER_MS}; then it is down.
     */
    private boolean isStopping(StoreId id) {
        Optional<StoreSeen> seen = observed.store(id);
        return (stopping.contains(id) && silentMs(id, seen) < Timing.DOWN_AFTER_MS)
                || seen.filter(s -> s.freshAt(nowMs) && s.state() == StoreState.DRAINING)
                        .isPresent();
    }

    /** The health of a voter, which does not count from its permission to stop until clients can reach it again. */
    private VoterHealth health(ShardRecord shard, ReplicaRecord voter) {
        boolean lost = state.store(voter.store())
                .filter(record -> record.presence() == Presence.LOST)
                .isPresent();
        if (!lost && isStopping(voter.store())) {
            return VoterHealth.absent(Cause.PROCESS, "is stopping");
        }
        VoterHealth health = new ShardHealth(state, shard, observed, nowMs).of(voter);
        if (health.cause() == Cause.PROCESS) {
            return health;
        }
        StoreSeen seen = observed.store(voter.store()).orElseThrow();
        if (seen.readySinceMs() > nowMs - READY_MS) {
            return VoterHealth.absent(Cause.PROCESS, "is starting");
        }
        return seen.lastMs() < reportedSinceMs
                ? VoterHealth.absent(Cause.PROCESS, "has sent no new heartbeat")
                : health;
    }

    private static String sentence(StoreId store, VoterHealth health) {
        boolean ofStore = health.cause() == Cause.PROCESS || health.cause() == Cause.DISK;
        return (ofStore ? "" : "the replica on ") + store.name() + " " + health.reason();
    }

    private static Optional<ReplicaReport> report(StoreSeen seen, ShardRecord shard, ReplicaRecord voter) {
        return Optional.ofNullable(seen.replicas().get(shard.shard()))
                .filter(report -> report.replica() == voter.replica());
    }
}
