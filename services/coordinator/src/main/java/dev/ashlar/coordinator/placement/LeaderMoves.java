package dev.ashlar.coordinator.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ReplicaRole;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Transfers of leaderships to the preferred replicas.
 *
 * <ol>
 *   <li>A transfer starts when the shard has had one leader for {@link Timing#STEADY_MS} and prefers another replica.
 *       That replica is a healthy voter, and its store is steady and ready. Its disk takes writes, as do the
 *       disks of a majority ({@link DiskSpace}). No change runs on the shard, fewer than {@link Timing#TRANSFERS_MAX}
 *       transfers run in the cluster, and the shard is not in the backoff after a failed transfer.
 *   <li>A transfer succeeds when the target leads. It fails when another replica leads in a newer term, when the
 *       target's store is about to stop, or after {@link Timing#TRANSFER_TIMEOUT_MS}.
 * </ol>
 *
 * <p>Leaderships move only towards the preferences, and the preferences do not depend on who leads. So the transfers
 * end.
 */
public final class LeaderMoves {
    private LeaderMoves() {}

    /** @param handedOver stores that have given up their leaderships to stop; they get none back */
    public static List<ClusterCommand> decide(
            ClusterState state, Observed observed, Set<StoreId> handedOver, long nowMs, long atMs) {
        List<ClusterCommand> commands = new ArrayList<>();
        int running = 0;
        for (ShardChange change : state.changes().values()) {
            if (change.kind().equals(ShardChange.TRANSFER_LEADER)) {
                Optional<ClusterCommand> end = end(state, change, observed, nowMs, atMs);
                end.ifPresent(commands::add);
                running += end.isPresent() ? 0 : 1;
            }
        }
        for (ShardRecord shard : state.shards().values()) {
            if (running >= Timing.TRANSFERS_MAX) {
                break;
            }
            if (shard.replica(shard.preferredLeader())
                    .filter(target -> handedOver.contains(target.store()))
                    .isPresent()) {
                continue;
            }
            Optional<ClusterCommand> start = start(state, shard, observed, nowMs, atMs);
            start.ifPresent(commands::add);
            running += start.isPresent() ? 1 : 0;
        }
        return commands;
    }

    private static Optional<ClusterCommand> end(
            ClusterState state, ShardChange change, Observed observed, long nowMs, long atMs) {
        Optional<LeaderSeen> leader = observed.leader(change.shard(), nowMs);
        if (leader.filter(l -> l.replica() == change.replica()).isPresent()) {
            return Optional.of(new ClusterCommand.EndChange(
                    change.id(), true, "leads in term " + leader.get().term(), atMs));
        }
        if (leader.filter(l -> l.term() > change.term()).isPresent()) {
            return Optional.of(new ClusterCommand.EndChange(
                    change.id(),
                    false,
                    "another replica was elected in term " + leader.get().term(),
                    atMs));
        }
        Optional<ReplicaRecord> stopping = Optional.ofNullable(state.shards().get(change.shard()))
                .flatMap(shard -> shard.replica(change.replica()))
                .filter(target -> observed.store(target.store())
                        .filter(seen -> seen.state() != StoreState.UP)
                        .isPresent());
        if (stopping.isPresent()) {
            return Optional.of(new ClusterCommand.EndChange(
                    change.id(), false, stopping.get().store().name() + " is about to stop", atMs));
        }
        long sinceMs = observed.changesSinceMs().getOrDefault(change.id(), nowMs);
        return nowMs - sinceMs < Timing.TRANSFER_TIMEOUT_MS
                ? Optional.empty()
                : Optional.of(new ClusterCommand.EndChange(
                        change.id(), false, "not done in " + Timing.TRANSFER_TIMEOUT_MS / 1_000 + " s", atMs));
    }

    private static Optional<ClusterCommand> start(
            ClusterState state, ShardRecord shard, Observed observed, long nowMs, long atMs) {
        Optional<ReplicaRecord> target = shard.replica(shard.preferredLeader());
        Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs)
                .filter(l -> l.replica() != shard.preferredLeader() && nowMs - l.sinceMs() >= Timing.STEADY_MS);
        if (target.isEmpty()
                || leader.isEmpty()
                || state.changeOf(shard.shard()).isPresent()
                || observed.transferNotBeforeMs().getOrDefault(shard.shard(), Long.MIN_VALUE) > nowMs
                || !DiskSpace.hasMajority(shard, observed, nowMs)
                || !mayTakeOver(new ShardFacts(state, shard, observed, nowMs), target.get(), observed, nowMs)) {
            return Optional.empty();
        }
        String from = shard.replica(leader.get().replica())
                .map(replica -> replica.store().name())
                .orElse("replica " + leader.get().replica());
        return Optional.of(new ClusterCommand.StartTransfer(
                ShardChange.TRANSFER_LEADER,
                shard.shard(),
                shard.preferredLeader(),
                leader.get().term(),
                "ordered",
                from + " leads, which is not the preferred leader",
                atMs));
    }

    /** Whether the target can take over at once: writes wait during a transfer. */
    static boolean mayTakeOver(ShardFacts facts, ReplicaRecord target, Observed observed, long nowMs) {
        Optional<ReplicaReport> report =
                ReplicaCreation.report(observed, facts.shard().shard(), target);
        return target.kind() == ReplicaRecord.Kind.VOTER
                && observed.store(target.store())
                        .filter(s -> s.steadyAt(nowMs) && s.readiness() != Readiness.STARTING && s.takesWritesAt(nowMs))
                        .isPresent()
                && report.filter(r -> r.is(ReplicaRole.FOLLOWER)).isPresent()
                && facts.isHealthy(target);
    }
}
