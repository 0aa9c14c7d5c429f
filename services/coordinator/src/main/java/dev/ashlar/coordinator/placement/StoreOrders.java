package dev.ashlar.coordinator.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.OrderType;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ReplicaKind;
import dev.ashlar.coordinator.membership.MembersSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Orders for a store. Each heartbeat response repeats them until the store's reports show that they are done.
 *
 * <ol>
 *   <li>{@code create_replica}: the map assigns a replica to the store that was never reported and is not being
 *       removed. The order carries the members with which the shard's group is formed; a replica that joins later
 *       learns the present members from the log.
 *   <li>{@code transfer_leader}, to the store that leads the shard: a transfer is running and its target can take over
 *       at this moment, the leader itself is to be removed, or it would copy wrong data to a learner.
 *   <li>{@code add_learner}, {@code promote}, {@code remove}, to the store that leads the shard: a change of members is
 *       at this step. The order carries the committed members that it is based on, and the store ignores it if they
 *       have changed. A voter is added or removed only if {@link ShardFacts#keepsQuorum} permits it at this moment.
 *       A removal, and a promotion that leaves no margin, also wait for {@link ShardFacts#isConfirmed fresh responses}.
 *   <li>{@code destroy_replica}: the store reports a replica that the shard's group has removed for good.
 * </ol>
 *
 * <p>Order ids come from the replicated state, so that a new leading coordinator repeats an order under the same id.
 * The ids of {@code destroy_replica} are negative and computed from shard and replica.
 */
public final class StoreOrders {
    private static final int REPLICA_BITS = 40;

    private StoreOrders() {}

    public static List<Order> ordersFor(StoreId store, ClusterState state, Observed observed, long nowMs) {
        List<Order> orders = new ArrayList<>();
        for (ClusterCommand.ReplicaRef orphan :
                observed.store(store).map(StoreSeen::orphans).orElse(List.of())) {
            orders.add(destroy(store, orphan));
        }
        for (ShardRecord shard : state.shards().values()) {
            shard.on(store)
                    .filter(replica ->
                            !replica.created() && !ReplicaCreation.isReported(observed, shard.shard(), replica))
                    .filter(replica -> state.changeOf(shard.shard())
                            .filter(change -> change.removes() == replica.replica())
                            .isEmpty())
                    .filter(replica ->
                            shard.initial().contains(replica) || replica.kind() == ReplicaRecord.Kind.LEARNER)
                    .ifPresent(replica -> orders.add(new Order(
                            replica.createOrder(),
                            OrderType.CREATE_REPLICA,
                            shard.shard(),
                            replica.info(),
                            members(shard))));
        }
        for (ShardChange change : state.changes().values()) {
            ShardRecord shard = state.shards().get(change.shard());
            if (shard == null) {
                continue;
            }
            ShardFacts facts = new ShardFacts(state, shard, observed, nowMs);
            if (facts.leaderReplica()
                    .filter(leader -> leader.store().equals(store))
                    .isPresent()) {
                (change.changesMembers() ? change(change, facts) : transfer(change, facts, observed, nowMs))
                        .ifPresent(orders::add);
            }
        }
        return orders;
    }

    private static Order destroy(StoreId store, ClusterCommand.ReplicaRef orphan) {
        long id = -(((long) orphan.shard() << REPLICA_BITS) + orphan.replica());
        ReplicaInfo target = new ReplicaInfo(store.toString(), orphan.replica(), ReplicaKind.LEARNER);
        return new Order(id, OrderType.DESTROY_REPLICA, orphan.shard(), target, List.of());
    }

    private static Optional<Order> transfer(ShardChange change, ShardFacts facts, Observed observed, long nowMs) {
        ShardRecord shard = facts.shard();
        return shard.replica(change.replica())
                .filter(target -> facts.leader()
                        .filter(leader -> leader.replica() != target.replica())
                        .filter(leader -> LeaderMoves.mayTakeOver(facts, target, observed, nowMs))
                        .isPresent())
                .map(target ->
                        new Order(change.id(), OrderType.TRANSFER_LEADER, change.shard(), target.info(), List.of()));
    }

    private static Optional<Order> change(ShardChange change, ShardFacts facts) {
        ShardRecord shard = facts.shard();
        Optional<MembersSeen> members = facts.members();
        if (members.isEmpty()) {
            return Optional.empty();
        }
        Optional<ReplicaRecord> added = shard.replica(change.replica());
        Optional<ReplicaRecord> removed = shard.replica(change.removes());
        return switch (change.step()) {
            case ChangeStep.ADDING ->
                added.filter(ReplicaRecord::created).flatMap(learner -> add(change, facts, learner, members.get()));
            case ChangeStep.PROMOTING ->
                added.filter(learner -> learner.created() && facts.isCaughtUp(learner))
                        .filter(facts::mayPromote)
                        .filter(learner ->
                                facts.margin(facts.with(learner)) > 0 || facts.isConfirmed(change, facts.with(learner)))
                        .map(learner -> order(change, OrderType.PROMOTE, learner, members.get()));
            case ChangeStep.REMOVING -> removed.flatMap(member -> remove(change, facts, member, members.get()));
            default -> Optional.empty();
        };
    }

    /** A learner copies the data of its leader, so a leader whose checksum differs hands over first. */
    private static Optional<Order> add(
            ShardChange change, ShardFacts facts, ReplicaRecord learner, MembersSeen members) {
        Optional<ReplicaRecord> diverged = facts.divergedLeader();
        return diverged.isPresent()
                ? handOver(change, facts, diverged.get())
                : Optional.of(order(change, OrderType.ADD_LEARNER, learner, members));
    }

    private static Optional<Order> remove(
            ShardChange change, ShardFacts facts, ReplicaRecord member, MembersSeen members) {
        if (!members.names(member.replica())) {
            return Optional.empty();
        }
        if (member.kind() == ReplicaRecord.Kind.LEARNER) {
            return Optional.of(order(change, OrderType.REMOVE, member, members));
        }
        if (!facts.mayRemove(member)) {
            return Optional.empty();
        }
        if (!facts.leaderReplica().equals(Optional.of(member))) {
            return facts.isConfirmed(change, facts.without(member))
                    ? Optional.of(order(change, OrderType.REMOVE, member, members))
                    : Optional.empty();
        }
        return handOver(change, facts, member);
    }

    private static Optional<Order> handOver(ShardChange change, ShardFacts facts, ReplicaRecord leader) {
        return facts.without(leader).stream()
                .filter(facts::isHealthy)
                .min(Comparator.comparingLong(voter -> voter.replica() == change.replica() ? 0 : voter.replica()))
                .map(successor -> new Order(
                        change.order(), OrderType.TRANSFER_LEADER, change.shard(), successor.info(), List.of()));
    }

    private static Order order(ShardChange change, OrderType type, ReplicaRecord target, MembersSeen members) {
        return new Order(change.order(), type, change.shard(), target.info(), members.members());
    }

    private static List<ReplicaInfo> members(ShardRecord shard) {
        return shard.initial().stream().map(ReplicaRecord::info).toList();
    }
}
