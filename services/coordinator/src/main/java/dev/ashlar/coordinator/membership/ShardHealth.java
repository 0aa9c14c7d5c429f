package dev.ashlar.coordinator.membership;

import java.util.List;
import java.util.Optional;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ReplicaRole;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.VoterHealth.Cause;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * The {@link VoterHealth} of a shard's replicas at one moment, from the heartbeats of their stores and of the leader's.
 *
 * <p>There is no evidence from a leader whose store does not reach the coordinators. A replica is then judged by its
 * own report: whom it follows, its lag and its alarms.
 */
public record ShardHealth(ClusterState state, ShardRecord shard, Observed observed, long nowMs) {
    /** A voter that takes this long to store an entry is too late for the request that wrote it. */
    private static final long WRITE_TIMEOUT_MS = 10_000;

    /** Silence towards the leader up to which a response is fresh. An idle follower can skip one Raft heartbeat. */
    private static final long FRESH_SILENCE_MS = 500;

    /** The health of a voter or learner. While the shard has no leader, only the replica's own faults count. */
    public VoterHealth of(ReplicaRecord replica) {
        if (state.store(replica.store())
                .filter(store -> store.presence() == Presence.LOST)
                .isPresent()) {
            return VoterHealth.absent(
                    Cause.PROCESS, "lost its disk " + replica.store().diskId());
        }
        Optional<StoreSeen> seen = running(replica);
        if (seen.isEmpty()) {
            return VoterHealth.absent(Cause.PROCESS, "is down");
        }
        if (seen.get().state() != StoreState.UP) {
            return VoterHealth.absent(Cause.PROCESS, "is stopping");
        }
        Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs);
        if (observed.isDamaged(shard.shard(), replica.replica())) {
            return leader.flatMap(known -> replicationOfDamaged(replica, known))
                    .orElse(VoterHealth.UNCONFIRMED)
                    .withAlarms(seen.get().alarms(), shard.shard())
                    .withDamage();
        }
        Optional<ReplicaReport> report = report(replica).filter(own -> !own.is(ReplicaRole.STOPPED));
        if (report.isEmpty()) {
            return VoterHealth.absent(Cause.REPLICA, "does not run");
        }
        return leader.map(known -> replication(report.get(), known))
                .orElse(VoterHealth.HEALTHY)
                .withAlarms(seen.get().alarms(), shard.shard());
    }

    /**
     * As {@link #of}, for the status and the alerts. Stores report at different times, so their reports contradict each
     * other for a moment after each election and each start. Decisions wait that out; people need not see it.
     */
    public VoterHealth settled(ReplicaRecord replica) {
        VoterHealth health = of(replica);
        if (health.cause() != Cause.REPLICATION) {
            return health;
        }
        StoreSeen seen = running(replica).orElseThrow();
        long ledSinceMs = observed.leader(shard.shard(), nowMs).orElseThrow().sinceMs();
        long changedMs = Math.max(ledSinceMs, Math.max(seen.sinceMs(), seen.readySinceMs()));
        return changedMs > nowMs - Timing.FRESH_MS ? VoterHealth.HEALTHY : health;
    }

    /**
     * Whether the replica has responded since a time, both to the coordinator and to its leader, and still responded at
     * the leader's last report. That time can be long ago for an order that was withheld or is repeated.
     */
    public boolean hasRespondedSince(ReplicaRecord replica, long sinceMs) {
        long silentMs = progress(replica).map(MemberProgress::silentMs).orElse(0L);
        return silentMs <= FRESH_SILENCE_MS
                && running(replica).filter(seen -> seen.lastMs() >= sinceMs).isPresent()
                && leaderReplica()
                        .flatMap(this::running)
                        .filter(leader -> leader.lastMs() - silentMs >= sinceMs)
                        .isPresent();
    }

    /**
     * The voters that store no entries, if the others are too few for a commit; otherwise empty. Missing heartbeats prove
     * nothing here, since a shard needs no coordinator to commit.
     */
    public List<ReplicaRecord> commitBlockers() {
        List<ReplicaRecord> stalled =
                shard.voters().stream().filter(this::storesNothing).toList();
        int voters = shard.voters().size();
        // A leader commits with half of four or more voters.
        int needed = voters <= 2 ? voters : Math.ceilDiv(voters, 2);
        return voters - stalled.size() < needed ? stalled : List.of();
    }

    private boolean storesNothing(ReplicaRecord voter) {
        return running(voter)
                        .filter(seen -> seen.alarms().contains(Alarms.DISK_FULL))
                        .isPresent()
                || progress(voter)
                        .filter(member -> Math.max(member.silentMs(), member.unstoredMs()) >= WRITE_TIMEOUT_MS)
                        .isPresent();
    }

    private Optional<ReplicaRecord> leaderReplica() {
        return observed.leader(shard.shard(), nowMs).flatMap(leader -> shard.replica(leader.replica()));
    }

    private Optional<MemberProgress> progress(ReplicaRecord replica) {
        return observed.leader(shard.shard(), nowMs).flatMap(this::evidence).orElse(List.of()).stream()
                .filter(member -> member.replica() == replica.replica())
                .findFirst();
    }

    /**
     * A witness may store entries although it applies none and is not reported, so only its leader knows. A replica that
     * has diverged runs and reports as any other.
     */
    private Optional<VoterHealth> replicationOfDamaged(ReplicaRecord replica, LeaderSeen leader) {
        return evidence(leader)
                .map(members -> VoterHealth.of(members, replica.replica()))
                .or(() -> report(replica)
                        .filter(_ -> observed.hasDiverged(shard.shard(), replica.replica()))
                        .map(own -> replication(own, leader)));
    }

    private VoterHealth replication(ReplicaReport own, LeaderSeen leader) {
        if (!follows(own, leader)) {
            return VoterHealth.absent(Cause.REPLICATION, "does not follow the leader");
        }
        return evidence(leader)
                .map(members -> VoterHealth.of(members, own.replica()).withLag(own.lagEntries()))
                .orElseGet(() -> VoterHealth.HEALTHY.withLag(leader.commitIndex() - own.appliedIndex()));
    }

    /** The leader's evidence of its members, if its store reports such. A report from before its election has no member. */
    private Optional<List<MemberProgress>> evidence(LeaderSeen leader) {
        return shard.replica(leader.replica())
                .flatMap(this::report)
                .filter(report -> report.progress() != null)
                .map(report -> follows(report, leader) ? report.progress() : List.of());
    }

    /** Whether a replica follows this leader, or is this leader. */
    private static boolean follows(ReplicaReport report, LeaderSeen leader) {
        return report.term() == leader.term()
                && (report.replica() == leader.replica()
                        ? report.is(ReplicaRole.LEADER)
                        : report.leaderReplica() == leader.replica());
    }

    /** The last heartbeat of the replica's store, if it is current and from the present process. */
    private Optional<StoreSeen> running(ReplicaRecord replica) {
        return state.store(replica.store())
                .filter(store -> store.presence() == Presence.UP)
                .flatMap(store -> observed.store(store.id())
                        .filter(seen -> seen.incarnation() == store.incarnation() && seen.freshAt(nowMs)));
    }

    private Optional<ReplicaReport> report(ReplicaRecord replica) {
        return running(replica)
                .map(seen -> seen.replicas().get(shard.shard()))
                .filter(report -> report.replica() == replica.replica());
    }
}
