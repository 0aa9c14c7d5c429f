package dev.ashlar.coordinator.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.ReplicaRole;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.MembersSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.membership.VoterHealth.Grade;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * State of one shard at one moment, and the rule that protects its quorum.
 *
 * <p>{@link VoterHealth} defines a healthy member.
 * The margin of a set of voters is the number of its healthy members minus its quorum. A change
 * of voters is permitted when a quorum of the new voters stores entries, and the new margin is not
 * smaller than the present margin or that of a
 * fully replicated shard, whichever is lower. So no order takes a shard below its quorum, or closer to it than faults
 * already have (S7).
 */
final class ShardFacts {
    private final ClusterState state;
    private final ShardRecord shard;
    private final Observed observed;
    private final long nowMs;

    ShardFacts(ClusterState state, ShardRecord shard, Observed observed, long nowMs) {
        this.state = state;
        this.shard = shard;
        this.observed = observed;
        this.nowMs = nowMs;
    }

    ShardRecord shard() {
        return shard;
    }

    Optional<LeaderSeen> leader() {
        return observed.leader(shard.shard(), nowMs);
    }

    /** The replica that leads the shard, if the map contains it. */
    Optional<ReplicaRecord> leaderReplica() {
        return leader().flatMap(leader -> shard.replica(leader.replica()));
    }

    /** The committed membership, if the map agrees with it; empty while one of them is behind. */
    Optional<MembersSeen> members() {
        return observed.members(shard.shard()).filter(seen -> seen.index() == shard.membersIndex());
    }

    /**
     * Whether no change of members is pending: a leader that is older than {@link Timing#FRESH_MS} has reported lately,
     * and its newest membership is committed.
     */
    boolean isAtRest() {
        return leader().filter(leader -> nowMs - leader.sinceMs() >= Timing.FRESH_MS)
                .flatMap(leader -> shard.replica(leader.replica()))
                .filter(leader -> observed.store(leader.store())
                        .filter(seen -> seen.freshAt(nowMs))
                        .isPresent())
                .flatMap(leader -> ReplicaCreation.report(observed, shard.shard(), leader))
                .filter(report -> report.is(ReplicaRole.LEADER) && report.membersIndex() <= shard.membersIndex())
                .isPresent();
    }

    Optional<StoreRecord> storeOf(ReplicaRecord replica) {
        return state.store(replica.store());
    }

    boolean isLost(ReplicaRecord replica) {
        return storeOf(replica)
                .filter(store -> store.presence() != Presence.LOST)
                .isEmpty();
    }

    boolean isUp(ReplicaRecord replica) {
        return storeOf(replica).filter(store -> store.presence() == Presence.UP).isPresent();
    }

    /** Why a replica counts as damaged; empty when it does not. */
    Optional<String> damage(ReplicaRecord replica) {
        return Optional.ofNullable(
                observed.damaged().getOrDefault(shard.shard(), Map.of()).get(replica.replica()));
    }

    /** Whether the replica counts towards a quorum. */
    boolean isHealthy(ReplicaRecord replica) {
        return hasCommitted() && health(replica).isHealthy();
    }

    private VoterHealth health(ReplicaRecord replica) {
        return new ShardHealth(state, shard, observed, nowMs).of(replica);
    }

    /** Whether the shard has a leader, and a commit index to measure lag against. */
    private boolean hasCommitted() {
        return leader().filter(leader -> leader.commitIndex() > 0).isPresent();
    }

    /** Whether a learner is close enough to the leader to be promoted. */
    boolean isCaughtUp(ReplicaRecord learner) {
        return isHealthy(learner)
                && ReplicaCreation.report(observed, shard.shard(), learner)
                        .filter(report -> leader().orElseThrow().commitIndex() - report.appliedIndex()
                                <= Timing.PROMOTE_LAG_ENTRIES_MAX)
                        .isPresent()
                && isReliable(learner.store());
    }

    /**
     * Whether a store has run for long enough to get a replica or a vote. A seeding completes the first placement, and
     * like that placement it takes any store that runs.
     */
    boolean isReliable(StoreId store) {
        return observed.store(store)
                .filter(seen -> seen.steadyAt(nowMs) || (seen.runsAt(nowMs) && isBeingSeeded()))
                .isPresent();
    }

    /** A learner that could be promoted. */
    Optional<ReplicaRecord> caughtUpLearner() {
        return shard.learners().stream().filter(this::isCaughtUp).findFirst();
    }

    /**
     * The store for a second learner, while the first one copies a seeded shard. MicroRaft permits two learners. With
     * several shards, their first copies already take all streams of the seeded store.
     */
    Optional<StoreId> storeForSecondLearner() {
        List<ReplicaRecord> learners = shard.learners();
        boolean isWanted = state.shards().size() == 1
                && learners.size() == 1
                && shard.replicas().size() < state.replicasWanted()
                && isBeingSeeded()
                && members()
                        .filter(seen -> seen.names(learners.getFirst().replica()))
                        .isPresent()
                && caughtUpLearner().isEmpty();
        return isWanted ? new StoreChoice(state, observed, nowMs).choose(shard, Optional.empty()) : Optional.empty();
    }

    /** Whether the shard began from a seed, still lacks voters, and has never lost a replica. */
    private boolean isBeingSeeded() {
        return shard.initial().size() == 1
                && shard.voters().size() < state.settings().replicasPerShard()
                && shard.replicas().size() == shard.nextReplica() - 1
                && observed.store(shard.initial().getFirst().store())
                        .filter(StoreSeen::hasSeed)
                        .isPresent();
    }

    /** Whether the shard's voters may change to this list. */
    boolean keepsQuorum(List<ReplicaRecord> votersAfter) {
        int full = state.replicasWanted() - quorum(state.replicasWanted());
        boolean majorityStores = VoterHealth.majorityStores(
                shard.voters().stream().map(this::health).toList(),
                votersAfter.stream().map(this::health).toList());
        return majorityStores
                && votersAfter.stream().anyMatch(this::isHealthy)
                && margin(votersAfter) >= Math.min(full, margin(shard.voters()));
    }

    boolean mayRemove(ReplicaRecord voter) {
        return keepsQuorum(without(voter));
    }

    boolean mayPromote(ReplicaRecord learner) {
        return keepsQuorum(with(learner));
    }

    /**
     * Whether a damaged voter can go, and should not wait for the copy: it serves wrong data, or the quorum
     * depends on witnesses. Witnesses that reach their limit during the copy could not even commit their own removal.
     */
    boolean isUrgentToRemove(ReplicaRecord voter) {
        return damage(voter).isPresent() && (hasDiverged(voter) || margin(shard.voters()) < 0) && mayRemove(voter);
    }

    /** Whether the present voters can commit the addition of a learner, and the leader would send it correct data. */
    boolean canAddLearner() {
        return keepsQuorum(shard.voters()) && divergedLeader().isEmpty();
    }

    /** The leader, if its checksum differs from that of the other replicas. */
    Optional<ReplicaRecord> divergedLeader() {
        return leaderReplica().filter(this::hasDiverged);
    }

    private boolean hasDiverged(ReplicaRecord replica) {
        return observed.hasDiverged(shard.shard(), replica.replica());
    }

    boolean storesEntries(ReplicaRecord replica) {
        return health(replica).isAtLeast(Grade.SLOW);
    }

    /**
     * Whether all of these voters that seem to store entries have responded since the change reached its step. A voter
     * that has just died looks healthy for some seconds, and a group cannot undo a change that it cannot commit.
     */
    boolean isConfirmed(ShardChange change, List<ReplicaRecord> voters) {
        long sinceMs = observed.changesSinceMs().getOrDefault(change.order(), nowMs) + Timing.TRANSIT_MS;
        ShardHealth health = new ShardHealth(state, shard, observed, nowMs);
        return voters.stream().filter(this::storesEntries).allMatch(voter -> health.hasRespondedSince(voter, sinceMs));
    }

    /** The voters after a promotion. */
    List<ReplicaRecord> with(ReplicaRecord learner) {
        return Stream.concat(shard.voters().stream(), Stream.of(learner)).toList();
    }

    /** The voters after a removal. */
    List<ReplicaRecord> without(ReplicaRecord member) {
        return shard.voters().stream().filter(voter -> !voter.equals(member)).toList();
    }

    int margin(List<ReplicaRecord> voters) {
        return (int) voters.stream().filter(this::isHealthy).count() - quorum(voters.size());
    }

    private static int quorum(int voters) {
        return voters / 2 + 1;
    }
}
