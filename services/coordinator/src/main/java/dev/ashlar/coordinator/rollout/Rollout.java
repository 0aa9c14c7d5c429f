package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import dev.ashlar.coordinator.rollout.RolloutStatus.Phase;
import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;
import dev.ashlar.coordinator.rollout.Step.Kind;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.rollout.verdict.Verdict;

/**
 * The next step of a rollout, as a pure function of Kubernetes, the cluster and the newest verdict.
 *
 * <ol>
 *   <li>Pods of a rejected or superseded revision return to the current revision, one at a time. If that
 *       revision is only the template of a recreated StatefulSet, the pods stay as they are.
 *   <li>In a healthy cluster, the partition is lowered to the highest pod that is not updated, until its successor exists.
 *   <li>The updated pods must pass a soak before each further pod. The first with a voter of shard 0 passes half of it
 *       as a follower, and half as the leader.
 * </ol>
 */
final class Rollout {
    /** Argo CD applies the two StatefulSets of one commit separately, and the coordinators should roll first. */
    private static final long START_DELAY_S = 3;

    /** Bounds the rollout of a revision whose pods are evicted again and again. */
    private static final int EXTRA_REPLACEMENTS_MAX = 5;

    /** Kubernetes creates a pod at once, or is refused. A quota may need some seconds to release the predecessor. */
    private static final long CREATION_S_MAX = 30;

    private static final String REFUSED = "the API server refuses to create ";

    private static final String RECREATED =
            "The StatefulSet was recreated with a template that has not passed. A deleted"
                    + " pod returns with that template. Push the last good template, or raise " + RolloutSettings.MODE
                    + "-skip";

    private final StoreSet set;
    private final ClusterFacts cluster;
    private final RolloutSettings settings;
    private final Evidence evidence;
    private final long nowS;
    private RolloutStatus status;

    private Rollout(StoreSet set, ClusterFacts cluster, RolloutSettings settings, Evidence evidence, long nowS) {
        this.set = set;
        this.cluster = cluster;
        this.settings = settings;
        this.evidence = evidence;
        this.status = statusOf(set);
        this.nowS = nowS;
    }

    static Plan decide(StoreSet set, ClusterFacts cluster, Evidence evidence, long nowS) {
        RolloutSettings settings;
        try {
            settings = RolloutSettings.of(set.annotations());
        } catch (IllegalArgumentException invalid) {
            return blocked(set, invalid.getMessage(), nowS);
        }
        return new Rollout(set, cluster, settings, evidence, nowS).decide();
    }

    /** The plan while a fault of the configuration prevents any decision. A rejection stays. */
    static Plan blocked(StoreSet set, String why, long nowS) {
        RolloutStatus status = statusOf(set);
        Step step = Kind.MISCONFIGURED.step();
        return Plan.resting(
                status.phase() == Phase.REJECTED
                        ? status.rejected(step, status.reason(), why, nowS)
                        : status.at(Phase.HELD, step, why, nowS));
    }

    private static RolloutStatus statusOf(StoreSet set) {
        RolloutStatus stored = RolloutStatus.of(set.annotations());
        // The status outlives a time in another environment, during which other revisions may have run.
        boolean isOutdated = stored.phase() == Phase.COMPLETE && set.isChanging();
        return stored.revision().equals(set.update()) && !isOutdated ? stored : stored.restart(set.update());
    }

    private Plan decide() {
        observeHistory();
        applyRetryAndSkip();
        if (status.phase() == Phase.REJECTED) {
            return reject(status.reason());
        }
        List<Pod> superseded =
                notCurrent().stream().filter(pod -> !set.isUpdated(pod)).toList();
        if (!set.isChanging() && superseded.isEmpty()) {
            return Plan.resting(status.at(Phase.COMPLETE, Kind.ALL_UPDATED.step(), "", nowS));
        }
        // A new or stopped cluster has no running revision to compare with, or to return to.
        if (status.stage() == Stage.UNJUDGED || cluster.voters().isEmpty() || wasStopped()) {
            return unjudged();
        }
        if (!status.history().isCurrentProven()) {
            // A canary could not be taken back, so only the revision that needs none may roll out.
            return status.history().ranLast(set.update())
                    ? unjudged()
                    : Plan.resting(status.at(Phase.HELD, Kind.RECREATED.step(), RECREATED, nowS));
        }
        if (status.history().isReturn(set) && hasCurrentRevisionLostQuorum()) {
            return unjudged();
        }
        if (!superseded.isEmpty()) {
            return takeBack(
                    waiting(Kind.TAKING_BACK_EARLIER.step(), unreadyPod().orElse("")), superseded);
        }
        List<Pod> lost = set.updated().stream().filter(Pod::hasLostNode).toList();
        if (!lost.isEmpty()) {
            String why = "the node of " + lost.getFirst().name() + " was lost";
            return Plan.resting(waiting(Kind.REPEATING_CANARY.step(), why)).deleting(nextToTakeBack(lost), set);
        }
        return set.updated().stream()
                .flatMap(pod -> crash(pod).stream())
                .findFirst()
                .map(this::reject)
                .orElseGet(() -> set.next().map(this::advance).orElseGet(this::finish));
    }

    private static Optional<String> crash(Pod pod) {
        return PodSample.crash(pod.name(), pod.state(), pod.restarts(), pod.cause());
    }

    /** No canary can pass without a quorum, and none has to protect one. Pods that are only starting do not count. */
    private boolean hasCurrentRevisionLostQuorum() {
        long down = set.pods().stream()
                .filter(pod -> cluster.voters().contains(pod.name()))
                .filter(pod -> set.isCurrent(pod) && pod.isDown() && !pod.hasLostNode())
                .filter(pod -> crash(pod).isPresent() || !pod.cause().isEmpty())
                .count();
        return 2 * down >= cluster.voters().size();
    }

    private void observeHistory() {
        History before = status.history();
        status = status.with(before.observe(set));
        boolean isRecordLost = before.ran().isEmpty()
                && before.isCurrentProven()
                && !status.history().equals(before)
                && set.pods().stream().anyMatch(Pod::isInherited);
        if (isRecordLost) {
            // Git still has the number of the last skip, which must not count as raised.
            status = status.withSeen(settings.retry(), settings.skip());
        }
    }

    private void applyRetryAndSkip() {
        if (settings.skip() > status.skip()) {
            status = status.restart(set.update()).with(Stage.UNJUDGED);
        } else if (settings.retry() > status.retry()) {
            if (status.phase() == Phase.REJECTED
                    && status.history().isCurrentProven()
                    && !notCurrent().isEmpty()) {
                return; // A pod that has crashed would fail the new attempt at once.
            }
            status = status.restart(set.update());
        }
        status = status.withSeen(settings.retry(), settings.skip());
    }

    private Plan advance(Pod next) {
        if (next.exists()
                && status.step().equals(creating(next))
                && status.message().startsWith(REFUSED)) {
            return reject(status.message()); // A sync has raised the partition, and only the old revision was admitted.
        }
        boolean isOwnStep = List.of(stopping(next), creating(next)).contains(status.step());
        // Every sync raises the partition, and Flux syncs periodically. A replacement that has begun continues.
        if (isOwnStep && (set.partition() == next.ordinal() || next.isStopping() || !next.exists())) {
            return awaitSuccessor(next);
        }
        if (set.updated().isEmpty()) {
            return start(next);
        }
        // A soak needs every pod, and this one cannot start with the current revision. A verdict precedes the last pod.
        if (takesFix(next) && !next.cause().isEmpty() && next.ordinal() > 0 && updatedServe()) {
            return replace(next, "");
        }
        Trial trial = trial();
        return judge(next, trial, evidence.verdicts().getOrDefault(trial, Verdict.waiting("")));
    }

    private Plan start(Pod canary) {
        Optional<String> obstacle = takesFix(canary) ? Optional.empty() : obstacle();
        if (obstacle.isEmpty() && evidence.baseline().isEmpty()) {
            obstacle = Optional.of("measuring the clients' requests for " + settings.baselineS() + " s");
        }
        status = waiting(Kind.WAITING_TO_START.step(), obstacle.orElse("")).with(Stage.FOLLOWER);
        return obstacle.isPresent() || nowS - status.sinceS() < START_DELAY_S
                ? Plan.resting(status)
                : replace(canary, "");
    }

    /** Whether the pod is down after its take-back, or before a return. Its replacement costs no availability. */
    private boolean takesFix(Pod next) {
        return next.isDown()
                && !next.hasLostNode()
                && (status.history().wasTakenBack(next) || status.history().isReturn(set))
                && setupObstacle().isEmpty();
    }

    private Plan replace(Pod next, String verdict) {
        if (status.replaced() >= set.pods().size() + EXTRA_REPLACEMENTS_MAX) {
            return reject("updated pods were evicted or deleted again and again");
        }
        return Plan.lowered(
                waiting(stopping(next), verdict)
                        .withReplacement(evidence.baseline().orElse(status.baseline())),
                next.ordinal());
    }

    private Plan awaitSuccessor(Pod next) {
        boolean isRefused = !next.exists() && !next.cause().isEmpty();
        status = waiting(
                next.exists() ? stopping(next) : creating(next),
                isRefused ? REFUSED + next.name() + ": " + next.cause() : status.message());
        // Without a refusal, the control plane may only be restarting.
        if (!next.exists()
                && (status.phase() == Phase.HELD || (isRefused && nowS - status.sinceS() >= CREATION_S_MAX))) {
            return reject(
                    isRefused
                            ? status.message()
                            : "Kubernetes has not created " + next.name() + "; see the events of the StatefulSet");
        }
        // The safe stop waits for the updated pods, so their failure must not leave the partition lowered.
        for (Pod pod : set.updated()) {
            if (pod.state().equals("unready")) {
                return reject(PodSample.lostReadiness(pod.name(), pod.cause()));
            }
        }
        // With maxUnavailable, the StatefulSet controller replaces no pod while one is down.
        return updatedServe()
                ? Plan.lowered(status, next.ordinal())
                        .deleting(Optional.of(next).filter(this::takesFix), set)
                : Plan.resting(status);
    }

    private Trial trial() {
        Map<Boolean, List<String>> voters = set.pods().stream()
                .filter(pod -> cluster.voters().contains(pod.name()))
                .collect(Collectors.partitioningBy(set::isUpdated, Collectors.mapping(Pod::name, Collectors.toList())));
        List<String> uids = set.updated().stream().map(Pod::uid).toList();
        if (status.stage() == Stage.ANY_ROLE || voters.get(true).isEmpty()) {
            return new Trial(uids, set.pods().size(), Stage.ANY_ROLE, List.of(), settings.soakS(), settings);
        }
        if (status.stage() == Stage.RETURNING) {
            return new Trial(uids, set.pods().size(), Stage.RETURNING, voters.get(true), settings.soakS(), settings);
        }
        List<String> leaders = voters.get(status.stage() == Stage.LEADER);
        return new Trial(uids, set.pods().size(), status.stage(), leaders, settings.soakS() / 2, settings);
    }

    private Plan judge(Pod next, Trial trial, Verdict verdict) {
        String reason = verdict.reason();
        if (verdict.oldPodsFail() && status.history().isReturn(set)) {
            if (trial.stage() == Stage.FOLLOWER) {
                return Plan.resting(status.with(Stage.RETURNING));
            }
            // These pods can only forward to the failing leader.
            if (set.updated().stream().map(Pod::name).noneMatch(cluster.voters()::contains)) {
                return promote(next, trial, reason);
            }
        }
        return switch (verdict.kind()) {
            case WAIT -> Plan.resting(soaking(trial, reason)).judging(trial);
            case REVERT -> reject(trial.stage() == Stage.LEADER ? "with the canary as leader, " + reason : reason);
            case HOLD -> hold(reason);
            case PROMOTE -> promote(next, trial, reason);
        };
    }

    private Plan hold(String reason) {
        // An updated leader may be the cause, so the next soak is under an old one.
        return Plan.resting(
                status.at(Phase.HELD, Kind.REPEATING_SOAK.step(), reason, nowS).with(Stage.FOLLOWER));
    }

    /** A held rollout stays held until a soak passes, so that its alert does not flap. */
    private RolloutStatus soaking(Trial trial, String reason) {
        int updated = trial.updatedUids().size();
        Step step =
                switch (trial.stage()) {
                    case FOLLOWER -> Kind.JUDGING_IN_ROLE.step(updated, trial.replicas(), "follower");
                    case LEADER, RETURNING -> Kind.JUDGING_IN_ROLE.step(updated, trial.replicas(), "leader");
                    case ANY_ROLE, UNJUDGED -> Kind.JUDGING.step(updated, trial.replicas());
                };
        return status.isAt(Kind.REPEATING_SOAK) ? status : status.at(Phase.PROGRESSING, step, reason, nowS);
    }

    private Plan promote(Pod next, Trial trial, String reason) {
        if (trial.stage() == Stage.FOLLOWER) {
            return Plan.resting(status.with(Stage.LEADER));
        }
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            return Plan.resting(waiting(Kind.WAITING_TO_CONTINUE.step(), obstacle.get()))
                    .judging(trial);
        }
        if (trial.stage() == Stage.LEADER) {
            status = status.with(Stage.ANY_ROLE);
        }
        return replace(next, reason);
    }

    /** All pods are updated. Kubernetes makes the revision current once they are ready. */
    private Plan finish() {
        status = waiting(Kind.STARTING_LAST.step(), unreadyPod().orElse(""));
        return status.phase() == Phase.HELD && unreadyPod().isPresent()
                ? reject(status.message() + " after " + settings.timeoutS() + " s")
                : Plan.resting(status);
    }

    private Plan reject(String reason) {
        boolean isOnAllStores = !set.isChanging() && notCurrent().isEmpty();
        if (!status.history().isCurrentProven() && !isOnAllStores && !wasStopped()) {
            return Plan.resting(status.rejected(Kind.RECREATED.step(), reason, RECREATED, nowS));
        }
        Kind kind;
        if (!set.isChanging()) {
            kind = Kind.ON_ALL_STORES;
        } else if (wasStopped()) {
            kind = Kind.NONE_STARTS;
        } else {
            boolean isBack = notCurrent().isEmpty() && (unreadyPod().isEmpty() || status.isAt(Kind.TAKEN_BACK));
            kind = isBack ? Kind.TAKEN_BACK : Kind.TAKING_BACK;
        }
        String note = set.pods().stream()
                .filter(pod -> kind == Kind.TAKING_BACK
                        && set.isCurrent(pod)
                        && pod.isDown()
                        && !pod.cause().isEmpty())
                .findFirst()
                .map(pod -> "Now " + pod.describe())
                .orElse("");
        return takeBack(status.rejected(kind.step(), reason, note, nowS), notCurrent());
    }

    private Plan takeBack(RolloutStatus next, List<Pod> pods) {
        return Plan.resting(next.with(next.history().takingBack(pods))).deleting(nextToTakeBack(pods), set);
    }

    /** A pod that serves goes only while all voters do. The safe stop then checks the quorum of each shard. */
    private Optional<Pod> nextToTakeBack(List<Pod> pods) {
        Optional<Pod> unready = pods.stream().filter(Pod::isDown).findFirst();
        boolean mayGo = pods.stream().noneMatch(Pod::isStopping)
                && set.pods().stream()
                        .allMatch(pod ->
                                pod.isReady() || !cluster.votersOfAnyShard().contains(pod.name()));
        // The safe stop of a ready pod may wait for a crashing one, which therefore does not wait its turn.
        return unready.or(() -> pods.stream().findFirst().filter(pod -> mayGo));
    }

    /** The StatefulSet controller waits for each pod to be ready, which none becomes while a majority is broken. */
    private Plan unjudged() {
        Optional<Pod> broken = set.pods().stream()
                .filter(pod -> pod.isDown() && !set.isUpdated(pod))
                .findFirst();
        Step step = Kind.UNJUDGED.step(set.updated().size(), set.pods().size());
        return Plan.lowered(waiting(step, unreadyPod().orElse("")).with(Stage.UNJUDGED), 0)
                .deleting(broken, set);
    }

    /** Why no further pod may be replaced now. */
    private Optional<String> obstacle() {
        return setupObstacle().or(this::unreadyPod).or(() -> cluster.unhealthy().values().stream()
                .findFirst());
    }

    private Optional<String> setupObstacle() {
        return Optional.of(set.obstacle()).filter(text -> !text.isEmpty());
    }

    /** The status of a step that counts as held after the timeout. */
    private RolloutStatus waiting(Step step, String message) {
        boolean overdue = status.step().equals(step) && nowS - status.sinceS() >= settings.timeoutS();
        return status.at(overdue ? Phase.HELD : Phase.PROGRESSING, step, message, nowS);
    }

    private Optional<String> unreadyPod() {
        return set.pods().stream().filter(pod -> !pod.isReady()).findFirst().map(Pod::describe);
    }

    private List<Pod> notCurrent() {
        return set.pods().stream()
                .filter(pod -> pod.exists() && !set.isCurrent(pod))
                .toList();
    }

    private boolean updatedServe() {
        return set.updated().stream().allMatch(Pod::isReady);
    }

    private boolean wasStopped() {
        return set.pods().stream().anyMatch(pod -> pod.state().equals(Pod.STOPPED));
    }

    private static Step stopping(Pod pod) {
        return Kind.STOPPING.step(pod.name());
    }

    private static Step creating(Pod pod) {
        return Kind.CREATING.step(pod.name());
    }
}
