package dev.ashlar.coordinator.placement;

import java.util.Optional;

import dev.ashlar.coordinator.membership.MembersSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * The current step of a change of a shard's members. It is derived each time from what the shard's group has committed.
 * So a change continues from its real state after the loss of a store, or of the coordinator that started it, and also
 * when an order takes effect after its timeout.
 *
 * <ol>
 *   <li>A replica on a lost disk never votes again, so it is removed before anything else.
 *   <li>The new replica is created, added as a learner, and catches up. Damaged voters that
 *       {@linkplain ShardFacts#isUrgentToRemove should not wait} are removed during that copy.
 *   <li>A voter that is down is removed before the learner is promoted, so that the quorum never includes one more dead
 *       voter. A voter that is up is removed last, so that the shard never has fewer healthy voters than before.
 *       If the quorum rule permits only the other order, that order is taken.
 *   <li>A learner that was never added is dropped only after the leader has reported that no change of members is
 *       pending: an order to add it may still take effect after its timeout.
 *   <li>A change fails when its cause is gone (the silent store is back, the decommission was cancelled), when a step
 *       times out, when the new replica is lost or damaged, or when the quorum turns out to need the voter that was
 *       only to be removed. It may leave a learner without a change, which {@link Repair} uses or removes.
 *   <li>A shard has one change at a time, but a copy needs none. So an addition ends early for the sake of another
 *       learner, and {@link Repair} resumes it later.
 * </ol>
 */
sealed interface ChangeStep {
    String CREATING = "creating";
    String ADDING = "adding";
    String CATCHING_UP = "catching_up";
    String PROMOTING = "promoting";
    String REMOVING = "removing";

    /** The change is at this step. */
    record At(String step) implements ChangeStep {}

    /** The change has ended. */
    record Over(boolean ok, String reason) implements ChangeStep {}

    static ChangeStep of(ShardChange change, ClusterState state, Observed observed, long nowMs) {
        ShardRecord shard = state.shards().get(change.shard());
        if (shard == null) {
            return new Over(false, "the shard is gone");
        }
        ShardFacts facts = new ShardFacts(state, shard, observed, nowMs);
        Optional<ReplicaRecord> added = shard.replica(change.replica());
        Optional<ReplicaRecord> removed = shard.replica(change.removes());
        if (change.replica() != 0 && added.isEmpty()) {
            return new Over(false, "the new replica is no longer a member");
        }
        Optional<String> obsolete = obsoleteReason(change, facts, added, removed, observed, nowMs)
                .or(() -> diskSpaceReason(
                        change, facts, added, removed, new StoreChoice(state, observed, nowMs), observed, nowMs));
        if (obsolete.isPresent()) {
            return new Over(false, obsolete.get());
        }
        long tookMs = nowMs - observed.changesSinceMs().getOrDefault(change.order(), nowMs);
        long limitMs = change.step().equals(CATCHING_UP) ? Timing.CATCH_UP_TIMEOUT_MS : Timing.STEP_TIMEOUT_MS;
        if (tookMs >= limitMs) {
            return new Over(false, change.step() + " was not done in " + limitMs / 1_000 + " s");
        }
        if (change.kind().equals(ShardChange.REMOVE)
                && tookMs >= Timing.DOWN_AFTER_MS
                && facts.isAtRest()
                && removed.filter(voter -> voter.kind() == ReplicaRecord.Kind.VOTER && !facts.mayRemove(voter))
                        .isPresent()) {
            return new Over(
                    false,
                    "the quorum needs the replica on " + removed.get().store().name());
        }
        return facts.members()
                .map(members -> next(change, facts, members, added, removed, tookMs))
                .orElseGet(() -> new At(change.step()));
    }

    private static ChangeStep next(
            ShardChange change,
            ShardFacts facts,
            MembersSeen members,
            Optional<ReplicaRecord> added,
            Optional<ReplicaRecord> removed,
            long tookMs) {
        // A spare store that does not act must not hold up an urgent removal.
        boolean awaitsLearner =
                added.filter(learner -> !members.names(learner.replica())).isPresent()
                        && !change.step().equals(REMOVING)
                        && tookMs < Timing.DOWN_AFTER_MS
                        && facts.canAddLearner();
        if (removed.filter(voter -> facts.isLost(voter) || (facts.isUrgentToRemove(voter) && !awaitsLearner))
                        .isPresent()
                && members.names(removed.get().replica())) {
            return new At(REMOVING);
        }
        if (added.filter(replica -> replica.kind() == ReplicaRecord.Kind.LEARNER)
                .isPresent()) {
            ReplicaRecord learner = added.get();
            if (!learner.created()) {
                return tookMs < Timing.FRESH_MS
                        ? new At(CREATING)
                        : giveWay(change, facts).orElse(new At(CREATING));
            }
            if (!members.names(learner.replica())) {
                return new At(ADDING);
            }
            if (!facts.isCaughtUp(learner)) {
                // A change removes one voter. Repair removes the next one, and then continues with this learner.
                return change.removes() != 0
                                && removed.isEmpty()
                                && facts.shard().voters().stream().anyMatch(facts::isUrgentToRemove)
                        ? new Over(true, "the copy continues while another damaged replica is removed")
                        : giveWay(change, facts).orElse(new At(CATCHING_UP));
            }
            return new At(
                    removed.filter(voter -> goesFirst(voter, learner, facts)).isPresent() ? REMOVING : PROMOTING);
        }
        return removed.filter(replica -> members.names(replica.replica()) || mayStillJoin(replica, facts, tookMs))
                        .isPresent()
                ? new At(REMOVING)
                : new Over(true, "done");
    }

    /**
     * The end of an addition that only waits for its learner, if another learner can make progress. Not while an order
     * to add the learner may take effect.
     */
    private static Optional<ChangeStep> giveWay(ShardChange change, ShardFacts facts) {
        if (!change.kind().equals(ShardChange.ADD)) {
            return Optional.empty();
        }
        return facts.caughtUpLearner()
                .filter(other -> other.replica() != change.replica())
                .map(other ->
                        "it continues after the promotion of " + other.store().name())
                .or(() -> facts.storeForSecondLearner()
                        .map(store -> "the copy continues while " + store.name() + " gets a learner too"))
                .map(reason -> new Over(true, reason));
    }

    /** Whether a voter is removed before its replacement is promoted. */
    private static boolean goesFirst(ReplicaRecord voter, ReplicaRecord learner, ShardFacts facts) {
        boolean mayRemove = facts.mayRemove(voter);
        if (mayRemove != facts.mayPromote(learner)) {
            return mayRemove;
        }
        return !facts.isUp(voter) || (facts.damage(voter).isPresent() && !facts.storesEntries(voter));
    }

    /**
     * Whether an order to add this learner could still take effect after its timeout. The leader's next reports show
     * it.
     */
    private static boolean mayStillJoin(ReplicaRecord learner, ShardFacts facts, long tookMs) {
        return learner.kind() == ReplicaRecord.Kind.LEARNER && (tookMs < Timing.FRESH_MS || !facts.isAtRest());
    }

    /**
     * Why the change should end for lack of disk space; empty when it should not. It ends when the new replica's store
     * lacks the space for the rest of the data and there is an alternative: another store, the store of a damaged
     * voter, or leaving the shard as it was.
     */
    private static Optional<String> diskSpaceReason(
            ShardChange change,
            ShardFacts facts,
            Optional<ReplicaRecord> added,
            Optional<ReplicaRecord> removed,
            StoreChoice choice,
            Observed observed,
            long nowMs) {
        int shard = facts.shard().shard();
        return added.filter(replica -> replica.kind() == ReplicaRecord.Kind.LEARNER)
                .filter(learner -> observed.store(learner.store())
                        .filter(seen -> !seen.takesReplicaAt(shard, nowMs))
                        .isPresent())
                .filter(learner -> !facts.isCaughtUp(learner)
                        && (change.kind().equals(ShardChange.MOVE)
                                || removed.filter(voter -> facts.damage(voter).isPresent() && facts.mayRemove(voter))
                                        .isPresent()
                                || choice.choose(facts.shard(), removed).isPresent()))
                .map(learner -> learner.store().name() + " lacks the disk space for it");
    }

    /**
     * Why the change no longer serves a purpose; empty when it does. Once the new replica votes, the change continues
     * as long as that replica's disk exists.
     */
    private static Optional<String> obsoleteReason(
            ShardChange change,
            ShardFacts facts,
            Optional<ReplicaRecord> added,
            Optional<ReplicaRecord> removed,
            Observed observed,
            long nowMs) {
        if (added.filter(facts::isLost).isPresent()) {
            return Optional.of("the new replica's disk is lost");
        }
        if (added.filter(replica -> replica.kind() == ReplicaRecord.Kind.LEARNER)
                .isEmpty()) {
            return Optional.empty();
        }
        ReplicaRecord learner = added.get();
        if (facts.damage(learner).isPresent()) {
            return Optional.of("the new replica is damaged");
        }
        Optional<StoreRecord> target = facts.storeOf(learner);
        String name = learner.store().name();
        if (target.filter(store -> store.intent() == Intent.DECOMMISSION).isPresent()) {
            return Optional.of(name + " is being decommissioned");
        }
        if (observed.silentMs(learner.store(), nowMs) >= Timing.STEP_TIMEOUT_MS) {
            return Optional.of(name + " is silent");
        }
        Optional<StoreRecord> from = removed.flatMap(facts::storeOf);
        boolean serves = from.filter(store -> store.presence() == Presence.UP && store.intent() == Intent.SERVE)
                .flatMap(store -> observed.store(store.id())
                        .filter(seen -> seen.incarnation() == store.incarnation() && seen.freshAt(nowMs)))
                .isPresent();
        return switch (change.kind()) {
            case ShardChange.REPLACE -> serves ? Optional.of(from.get().id().name() + " is back") : Optional.empty();
            case ShardChange.EVACUATE ->
                serves ? Optional.of(from.get().id().name() + " is to serve again") : Optional.empty();
            default -> Optional.empty();
        };
    }
}
