package dev.ashlar.coordinator.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

import dev.ashlar.common.StoreId;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Repair of shards: restores the number of healthy voters, and empties stores that are being decommissioned.
 *
 * <ol>
 *   <li>A shard is considered when it has a leader and no running change, map and group agree on its members, and it is
 *       not in the backoff after a failed change. Shards with the fewest voters that are up come first. At most
 *       {@link Timing#CHANGES_MAX} changes run at the same time.
 *   <li>The first repair that is possible starts; one that lacks a store, or that the quorum rule forbids, is skipped.
 *       A voter on a lost disk is rebuilt at once; a damaged voter is rebuilt on a spare store, or else removed; a
 *       shard with too few voters gets one; a shard with too many loses one; a voter whose store has been silent for
 *       {@code repairAfterMs}, or is silent and being decommissioned, is replaced; a voter on a store that is being
 *       decommissioned moves away.
 *   <li>A learner without a change is left from a change that ended. One of these repairs uses it. It is removed when
 *       there is none, or when its store lacks the disk space for it and another store has it.
 *   <li>A seeded shard gets a {@linkplain ShardFacts#storeForSecondLearner second learner} while the first one copies.
 *       The learner that catches up first is promoted first.
 * </ol>
 */
public final class Repair {
    private final ClusterState state;
    private final Observed observed;
    private final long repairAfterMs;
    private final long nowMs;
    private final long atMs;
    private final StoreChoice choice;

    private Repair(ClusterState state, Observed observed, long repairAfterMs, long nowMs, long atMs) {
        this.state = state;
        this.observed = observed;
        this.repairAfterMs = repairAfterMs;
        this.nowMs = nowMs;
        this.atMs = atMs;
        this.choice = new StoreChoice(state, observed, nowMs);
    }

    /** The changes to start now. */
    public static List<ClusterCommand> decide(
            ClusterState state, Observed observed, long repairAfterMs, long nowMs, long atMs) {
        return new Repair(state, observed, repairAfterMs, nowMs, atMs).decide();
    }

    /** Whether any shard needs a repair. Until it is repaired, nothing moves for balance. */
    public static boolean isNeeded(ClusterState state, Observed observed, long nowMs) {
        return state.shards().values().stream().anyMatch(shard -> {
            ShardFacts facts = new ShardFacts(state, shard, observed, nowMs);
            return shard.voters().size() < state.replicasWanted()
                    || shard.voters().size() > state.settings().replicationFactor()
                    || (!shard.learners().isEmpty()
                            && state.changeOf(shard.shard()).isEmpty())
                    || shard.voters().stream()
                            .anyMatch(
                                    voter -> !facts.isHealthy(voter) || isIntended(facts, voter, Intent.DECOMMISSION));
        });
    }

    private List<ClusterCommand> decide() {
        long running = state.changes().values().stream()
                .filter(ShardChange::changesMembers)
                .count();
        List<ShardFacts> shards = state.shards().values().stream()
                .map(shard -> new ShardFacts(state, shard, observed, nowMs))
                .filter(this::isDue)
                .sorted(Comparator.comparingLong(Repair::present)
                        .thenComparingInt(facts -> facts.shard().shard()))
                .toList();
        List<ClusterCommand> commands = new ArrayList<>();
        for (ShardFacts facts : shards) {
            if (running + commands.size() >= Timing.CHANGES_MAX) {
                break;
            }
            change(facts).ifPresent(commands::add);
        }
        return commands;
    }

    private boolean isDue(ShardFacts facts) {
        int shard = facts.shard().shard();
        return facts.leader().isPresent()
                && facts.members().isPresent()
                && state.changeOf(shard).isEmpty()
                && observed.changeNotBeforeMs().getOrDefault(shard, Long.MIN_VALUE) <= nowMs;
    }

    private static long present(ShardFacts facts) {
        return facts.shard().voters().stream().filter(facts::isUp).count();
    }

    private Optional<ClusterCommand> change(ShardFacts facts) {
        ShardRecord shard = facts.shard();
        return first(facts, facts::isLost, voter -> replace(ShardChange.REBUILD, facts, voter, "its disk is lost"))
                .or(() -> first(facts, voter -> facts.damage(voter).isPresent(), voter -> rebuildDamaged(facts, voter)))
                .or(() -> fill(facts))
                .or(() -> surplusVoter(facts).map(voter -> remove(shard, voter, "the shard has one replica too many")))
                .or(() -> first(facts, voter -> isDead(facts, voter), voter -> replaceDead(facts, voter)))
                .or(() -> first(facts, voter -> isLeaving(facts, voter), voter -> evacuate(facts, voter)))
                .or(() -> shard.learners().stream()
                        .findFirst()
                        .map(left -> remove(shard, left, "it is no longer needed")));
    }

    /** The repair of the first voter that needs it, and for which it is possible. */
    private static Optional<ClusterCommand> first(
            ShardFacts facts,
            Predicate<ReplicaRecord> needs,
            Function<ReplicaRecord, Optional<ClusterCommand>> repair) {
        return facts.shard().voters().stream()
                .filter(needs)
                .map(repair)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Without a spare store the voter is only removed, which frees its own store for {@link #fill}. */
    private Optional<ClusterCommand> rebuildDamaged(ShardFacts facts, ReplicaRecord voter) {
        ShardRecord shard = facts.shard();
        String reason = "it is damaged: " + facts.damage(voter).orElseThrow();
        Optional<ClusterCommand> removal = removeVoter(facts, voter, reason);
        boolean hasSource =
                shard.voters().stream().anyMatch(other -> facts.damage(other).isEmpty() && facts.storesEntries(other));
        boolean spareIsFull = shard.learners().stream().anyMatch(learner -> lacksDiskSpace(shard, learner));
        boolean goesNow = facts.isUrgentToRemove(voter) && (!shard.learners().isEmpty() || !facts.canAddLearner());
        if (!hasSource || goesNow || (spareIsFull && removal.isPresent())) {
            return removal;
        }
        return replace(ShardChange.REBUILD, facts, voter, reason).or(() -> removal);
    }

    private Optional<ClusterCommand> replaceDead(ShardFacts facts, ReplicaRecord voter) {
        return replace(ShardChange.REPLACE, facts, voter, voter.store().name() + " is gone");
    }

    private Optional<ClusterCommand> evacuate(ShardFacts facts, ReplicaRecord voter) {
        int wanted = state.replicasWanted();
        return replace(ShardChange.EVACUATE, facts, voter, voter.store().name() + " is being decommissioned")
                .or(() -> facts.shard().voters().size() > wanted
                        ? removeVoter(
                                facts, voter, "it is not needed: the stores that are left hold " + wanted + " replicas")
                        : Optional.empty());
    }

    private static boolean isLeaving(ShardFacts facts, ReplicaRecord voter) {
        return facts.isUp(voter) && isIntended(facts, voter, Intent.DECOMMISSION);
    }

    private boolean hasSurplus(ShardFacts facts) {
        return facts.shard().voters().size() > state.settings().replicationFactor();
    }

    private boolean isDead(ShardFacts facts, ReplicaRecord voter) {
        boolean late = observed.silentMs(voter.store(), nowMs) >= repairAfterMs;
        return !facts.isUp(voter) && (late || isIntended(facts, voter, Intent.DECOMMISSION));
    }

    private static boolean isIntended(ShardFacts facts, ReplicaRecord replica, Intent intent) {
        return facts.storeOf(replica)
                .map(StoreRecord::intent)
                .filter(intent::equals)
                .isPresent();
    }

    private Optional<ClusterCommand> replace(String kind, ShardFacts facts, ReplicaRecord voter, String reason) {
        return hasSurplus(facts) ? Optional.empty() : withLearner(kind, facts, Optional.of(voter), reason);
    }

    private Optional<ClusterCommand> fill(ShardFacts facts) {
        int voters = facts.shard().voters().size();
        int wanted = state.replicasWanted();
        if (voters >= wanted) {
            return Optional.empty();
        }
        String reason = "it has " + voters + " of " + wanted + " replicas";
        return facts.storeForSecondLearner()
                .map(store -> start(ShardChange.ADD, facts.shard(), List.of(store), 0, 0, ChangeStep.CREATING, reason))
                .or(() -> withLearner(ShardChange.ADD, facts, Optional.empty(), reason));
    }

    /**
     * Starts a change that needs a new replica. Uses the learner that the shard already has, or removes that learner if
     * its store cannot hold it; without a learner, chooses a store for a new one.
     */
    private Optional<ClusterCommand> withLearner(
            String kind, ShardFacts facts, Optional<ReplicaRecord> leaving, String reason) {
        ShardRecord shard = facts.shard();
        long removes = leaving.map(ReplicaRecord::replica).orElse(0L);
        if (!shard.learners().isEmpty()) {
            ReplicaRecord learner =
                    facts.caughtUpLearner().orElse(shard.learners().getFirst());
            if (facts.damage(learner).isPresent()) {
                return facts.damage(learner).map(why -> remove(shard, learner, "it is damaged: " + why));
            }
            return Optional.of(
                    isUsable(facts, learner)
                                    && !(lacksDiskSpace(shard, learner)
                                            && choice.choose(shard, leaving).isPresent())
                            ? start(kind, shard, List.of(), learner.replica(), removes, ChangeStep.CREATING, reason)
                            : remove(
                                    shard,
                                    learner,
                                    lacksDiskSpace(shard, learner)
                                            ? "its store lacks the disk space for it"
                                            : "its store does not serve"));
        }
        Optional<StoreId> target = choice.choose(shard, leaving);
        target.ifPresent(choice::chosen);
        return target.map(store -> start(kind, shard, List.of(store), 0, removes, ChangeStep.CREATING, reason));
    }

    private static boolean isUsable(ShardFacts facts, ReplicaRecord learner) {
        return facts.isUp(learner) && isIntended(facts, learner, Intent.SERVE);
    }

    private boolean lacksDiskSpace(ShardRecord shard, ReplicaRecord learner) {
        return observed.store(learner.store())
                .filter(seen -> !seen.takesReplicaAt(shard.shard(), nowMs))
                .isPresent();
    }

    /**
     * The voter to remove when there are too many: one on a lost disk first, then an unhealthy one, then one on a store
     * that is being decommissioned, then one on the store with the most replicas.
     */
    private Optional<ReplicaRecord> surplusVoter(ShardFacts facts) {
        return facts.shard().voters().stream()
                .filter(voter -> hasSurplus(facts) && facts.mayRemove(voter))
                .max(Comparator.comparing(facts::isLost)
                        .thenComparingInt(voter -> facts.isHealthy(voter) ? 0 : 1)
                        .thenComparingInt(voter -> isIntended(facts, voter, Intent.DECOMMISSION) ? 1 : 0)
                        .thenComparingInt(voter -> choice.load(voter.store()))
                        .thenComparing(voter -> voter.store().toString()));
    }

    private Optional<ClusterCommand> removeVoter(ShardFacts facts, ReplicaRecord voter, String reason) {
        return facts.mayRemove(voter) ? Optional.of(remove(facts.shard(), voter, reason)) : Optional.empty();
    }

    private ClusterCommand remove(ShardRecord shard, ReplicaRecord replica, String reason) {
        return start(ShardChange.REMOVE, shard, List.of(), 0, replica.replica(), ChangeStep.REMOVING, reason);
    }

    private ClusterCommand start(
            String kind,
            ShardRecord shard,
            List<StoreId> addOn,
            long replica,
            long removes,
            String step,
            String reason) {
        return new ClusterCommand.StartChange(
                kind, shard.shard(), shard.epoch(), addOn, replica, removes, step, reason, atMs);
    }
}
