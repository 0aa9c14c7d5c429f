package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Optional;

import dev.ashlar.common.backup.UnfinishedRestore;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.coordinator.rollout.Condition.Cause;
import dev.ashlar.coordinator.rollout.probe.KeysProbe.Keys;

/**
 * Decides the {@link Condition} during one leadership, without I/O. The first rule that applies wins:
 *
 * <ol>
 *   <li>Too few stores are degraded at once, while the safe stop still keeps the quorum. Surplus coordinators are
 *       degraded if they still vote after {@link #GRACE_MS}.
 *   <li>A cluster without shards is starting, or waits for its restore. It has the time limits of an outage.
 *   <li>A shard without a quorum is degraded after {@link #GRACE_MS}. A start gets up to {@link #START_MS_MAX}.
 *   <li>The cluster serves once a store has confirmed that the keys are open.
 * </ol>
 */
final class ConditionRule {
    /** Covers an election, and the first heartbeats to a new leading coordinator. */
    static final long GRACE_MS = 20_000;

    /** Covers new nodes, the pull of the image and the replay of the log. */
    static final long START_MS_MAX = 600_000;

    private static final Condition AWAITING_RESTORE = new Condition(
            Cause.RESTORING,
            "The new cluster serves no keys until the Job restore or init has ended. See its log, or `ashlar status`.");

    private static final Condition NO_SHARDS = new Condition(
            Cause.NO_QUORUM,
            "The coordinators know no shard. See `ashlar status`, and the stores' pods and logs. If the coordinators have"
                    + " lost their disks, delete no claim: docs/operations/restore.md#a-lost-quorum.");

    /** The replicas in a StatefulSet's spec, and the number that the cluster needs. */
    record Replicas(int wanted, int needed) {}

    /**
     * @param pods the stores' pods; needed only during an outage
     * @param isRolling whether the stores are getting a new revision
     */
    record Facts(
            Replicas stores,
            Replicas coordinators,
            SeedState seeding,
            List<Outage> outages,
            List<Pod> pods,
            boolean isRolling,
            Keys keys) {}

    private Condition last;
    private boolean hadOutage;
    /** When the present outage was first seen; without one, the time of the last facts. */
    private long outageSinceMs;
    /** When the facts last decided the condition. */
    private long decidedMs;
    /** When no voter of the coordinators was last surplus. */
    private long withoutSurplusMs;

    ConditionRule(Condition inherited, long nowMs) {
        // A report of Faults does not tell whether the cluster has served.
        boolean isOfFaults = inherited.cause() == Cause.POD_FAILING || inherited.cause() == Cause.CERTIFICATE;
        last = isOfFaults ? Condition.STARTING : inherited;
        decidedMs = nowMs;
        withoutSurplusMs = inherited.cause() == Cause.TOO_FEW_COORDINATORS ? nowMs - GRACE_MS : nowMs;
    }

    Condition last() {
        return last;
    }

    Condition next(Facts facts, long nowMs) {
        if (last.cause().isTooFewPods()) {
            // The pods that a cure brings back need time to start.
            last = Condition.STARTING;
            outageSinceMs = nowMs;
        }
        boolean isForming = facts.seeding() == SeedState.FORMING;
        boolean hasOutage = isForming || !facts.outages().isEmpty();
        if (!hasOutage || !hadOutage) {
            outageSinceMs = nowMs;
        }
        hadOutage = hasOutage;
        Optional<Condition> decided = tooFewPods(facts, nowMs)
                .or(() -> ofSeeding(facts.seeding()))
                .or(() -> hasOutage ? starting(facts, nowMs) : ofKeys(facts.keys()));
        if (decided.isPresent()) {
            last = decided.get();
            decidedMs = nowMs;
        } else if (nowMs - decidedMs >= GRACE_MS && (!hasOutage || nowMs - outageSinceMs >= GRACE_MS)) {
            last = hasOutage
                    ? withoutQuorum(facts.outages())
                    : new Condition(
                            Cause.KEYS_UNKNOWN,
                            "No store tells the leading coordinator whether the keys are open. See `ashlar status`,"
                                    + " and check the NetworkPolicies and the peer token.");
        }
        return last;
    }

    private Optional<Condition> tooFewPods(Facts facts, long nowMs) {
        Replicas coordinators = facts.coordinators();
        if (coordinators.wanted() >= coordinators.needed()) {
            withoutSurplusMs = nowMs;
        }
        Replicas stores = facts.stores();
        if (stores.wanted() < stores.needed()) {
            return Optional.of(new Condition(
                    Cause.TOO_FEW_STORES,
                    "The StatefulSet store is scaled to " + stores.wanted() + ", but the shards' replicas need "
                            + stores.needed() + " stores. Set its replicas to " + stores.needed() + " or more now:"
                            + " a store that a quorum needs delays its stop only for minutes."));
        }
        if (nowMs - withoutSurplusMs >= GRACE_MS) {
            return Optional.of(new Condition(
                    Cause.TOO_FEW_COORDINATORS,
                    "The StatefulSet coordinator is scaled to " + coordinators.wanted() + ", but the voters of the"
                            + " group need " + coordinators.needed()
                            + " pods. A voter is removed only while most of the others are healthy. Cure"
                            + " what `ashlar status` names, or set the replicas to " + coordinators.needed()
                            + " again."));
        }
        return Optional.empty();
    }

    private static Condition withoutQuorum(List<Outage> outages) {
        return outages.isEmpty()
                ? NO_SHARDS
                : new Condition(Cause.NO_QUORUM, outages.getFirst().message());
    }

    private static Optional<Condition> ofSeeding(SeedState seeding) {
        return switch (seeding) {
            case WAITING, RECEIVING, STAGED -> Optional.of(AWAITING_RESTORE);
            case LOST ->
                Optional.of(new Condition(
                        Cause.NO_QUORUM,
                        "A disk was lost before the restored data had a second replica. Repeat the restore on empty"
                                + " disks."));
            default -> Optional.empty();
        };
    }

    private Optional<Condition> starting(Facts facts, long nowMs) {
        boolean hasNotServed = last.cause() == Cause.STARTING || last.equals(AWAITING_RESTORE);
        boolean isExpected = facts.outages().isEmpty()
                ? hasNotServed
                : facts.outages().stream()
                        .allMatch(outage -> (hasNotServed || (facts.isRolling() && outage.needsAllVoters()))
                                && outage.mayEndByItself(facts.pods()));
        return Optional.of(hasNotServed ? last : Condition.STARTING)
                .filter(_ -> isExpected && nowMs - outageSinceMs < START_MS_MAX);
    }

    private static Optional<Condition> ofKeys(Keys keys) {
        return switch (keys) {
            case OPEN -> Optional.of(Condition.SERVING);
            case CLOSED ->
                restoring("A restore has closed the keys. " + UnfinishedRestore.OF_CLUSTER + ". If the Job"
                        + " restore began it, run that Job again.");
            case MIGRATING ->
                restoring("The keys are closed until `ashlar migrate` ends. Repeat it if it was interrupted.");
            case KEYSPACE_CLOSED ->
                restoring("A restore has closed a keyspace. Unless it is still running, finish it as"
                        + " `ashlar status` says.");
            case OLD_FORMAT ->
                Optional.of(new Condition(
                        Cause.STARTING,
                        "The cluster is closed until its data has format 4. `ashlar status` shows the progress of the"
                                + " migration, or what it waits for."));
            case UNKNOWN -> Optional.empty();
        };
    }

    private static Optional<Condition> restoring(String message) {
        return Optional.of(new Condition(Cause.RESTORING, message));
    }
}
