package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import dev.ashlar.coordinator.rollout.RolloutStatus.Phase;
import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.rollout.verdict.Verdict;

/**
 * The next step of a rollout, as a pure function of Kubernetes, the cluster and the newest verdict.
 *
 * <ol>
 *   <li>Pods of a rejected or superseded revision return to the current revision, one at a time.
 *   <li>In a healthy cluster, the partition is lowered to the highest pod that is not updated, until its successor exists.
 *   <li>The updated pods must pass a soak before each further pod. The first with a voter of shard 0 passes half of it
 *       as a follower, and half as the leader.
 * </ol>
 */
final class Rollout {
    private static final int FORMAT_WITH_KEYSPACES = 4;

    /** Argo CD applies the two StatefulSets of one commit separately, and the coordinators should roll first. */
    private static final long START_DELAY_S = 3;

    /** Bounds the rollout of a revision whose pods are evicted again and again. */
    private static final int EXTRA_REPLACEMENTS_MAX = 5;

    private static final String SOAKING_AGAIN = "repeating the soak";

    private final StoreSet set;
    private final ClusterFacts cluster;
    private final RolloutSettings settings;
    private final long nowS;
    private RolloutStatus status;

    private Rollout(StoreSet set, ClusterFacts cluster, RolloutSettings settings, RolloutStatus status, long nowS) {
        this.set = set;
        this.cluster = cluster;
        this.settings = settings;
        this.status = status;
        this.nowS = nowS;
    }

    /** @param verdicts the verdict of the soak in progress, if any */
    static Plan decide(StoreSet set, ClusterFacts cluster, Map<Trial, Verdict> verdicts, long nowS) {
        RolloutSettings settings;
        try {
            settings = RolloutSettings.of(set.annotations());
        } catch (IllegalArgumentException invalid) {
            return blocked(set, invalid.getMessage(), nowS);
        }
        return new Rollout(set, cluster, settings, statusOf(set), nowS).decide(verdicts);
    }

    /** The plan while a fault of the configuration prevents any decision. A rejection stays. */
    static Plan blocked(StoreSet set, String why, long nowS) {
        RolloutStatus status = statusOf(set);
        return Plan.resting(
                status.at(status.phase() == Phase.REJECTED ? Phase.REJECTED : Phase.HELD, "misconfigured", why, nowS));
    }

    private static RolloutStatus statusOf(StoreSet set) {
        RolloutStatus stored = RolloutStatus.of(set.annotations());
        // The status outlives a time in another environment, during which other revisions may have run.
        boolean isOutdated = stored.phase() == Phase.COMPLETE && set.isChanging();
        return stored.revision().equals(set.update()) && !isOutdated ? stored : stored.restart(set.update());
    }

    private Plan decide(Map<Trial, Verdict> verdicts) {
        applyRetryAndSkip();
        if (status.phase() == Phase.REJECTED) {
            return reject(status.message());
        }
        List<Pod> superseded =
                notCurrent().stream().filter(pod -> !set.isUpdated(pod)).toList();
        if (!set.isChanging() && superseded.isEmpty()) {
            return Plan.resting(status.at(Phase.COMPLETE, "all stores are updated", "", nowS));
        }
        // A new or stopped cluster has no running revision to compare with, or to return to.
        if (status.stage() == Stage.UNJUDGED || cluster.voters().isEmpty() || wasStopped()) {
            return unjudged();
        }
        if (!superseded.isEmpty()) {
            return Plan.resting(waiting(
                            "taking back an earlier revision", unreadyPod().orElse("")))
                    .deleting(nextToTakeBack(superseded), set);
        }
        return set.updated().stream()
                .flatMap(pod -> PodSample.crash(pod.name(), pod.state(), pod.restarts()).stream())
                .findFirst()
                .map(this::reject)
                .orElseGet(() -> set.next().map(next -> advance(next, verdicts)).orElseGet(this::finish));
    }

    private void applyRetryAndSkip() {
        if (settings.skip() > status.skip()) {
            status = status.restart(set.update()).with(Stage.UNJUDGED);
        } else if (settings.retry() > status.retry()) {
            if (status.phase() == Phase.REJECTED && !notCurrent().isEmpty()) {
                return; // A pod that has crashed would fail the new attempt at once.
            }
            status = status.restart(set.update());
        }
        status = status.withSeen(settings.retry(), settings.skip());
    }

    private Plan advance(Pod next, Map<Trial, Verdict> verdicts) {
        boolean isOwnStep = List.of(stopping(next), creating(next)).contains(status.step());
        if (isOwnStep && set.partition() == next.ordinal()) {
            return awaitSuccessor(next);
        }
        if (!set.updated().isEmpty()) {
            Trial trial = trial();
            return judge(next, trial, verdicts.getOrDefault(trial, Verdict.waiting("")));
        }
        status = waiting("waiting to start", obstacle().orElse("")).with(Stage.FOLLOWER);
        return obstacle().isPresent() || nowS - status.sinceS() < START_DELAY_S
                ? Plan.resting(status)
                : replace(next, "");
    }

    private Plan replace(Pod next, String verdict) {
        if (status.replaced() >= set.pods().size() + EXTRA_REPLACEMENTS_MAX) {
            return reject("updated pods were evicted or deleted again and again");
        }
        return Plan.lowered(waiting(stopping(next), verdict).withReplacement(), next.ordinal());
    }

    private Plan awaitSuccessor(Pod next) {
        status = waiting(next.exists() ? stopping(next) : creating(next), status.message());
        if (status.phase() == Phase.HELD && !next.exists()) {
            return reject("Kubernetes has not created " + next.name() + "; see the events of the StatefulSet");
        }
        // The safe stop waits for the updated pods, so their failure must not leave the partition lowered.
        for (Pod pod : set.updated()) {
            if (pod.state().equals("unready")) {
                return reject(pod.name() + " has lost its readiness");
            }
        }
        boolean updatedServe = set.updated().stream().allMatch(Pod::isReady);
        return updatedServe ? Plan.lowered(status, next.ordinal()) : Plan.resting(status);
    }

    private Trial trial() {
        Map<Boolean, List<String>> voters = set.pods().stream()
                .filter(pod -> cluster.voters().contains(pod.name()))
                .collect(Collectors.partitioningBy(set::isUpdated, Collectors.mapping(Pod::name, Collectors.toList())));
        List<String> uids = set.updated().stream().map(Pod::uid).toList();
        if (status.stage() == Stage.ANY_ROLE || voters.get(true).isEmpty()) {
            return new Trial(uids, set.pods().size(), Stage.ANY_ROLE, List.of(), settings.soakS(), settings);
        }
        List<String> leaders = voters.get(status.stage() == Stage.LEADER);
        return new Trial(uids, set.pods().size(), status.stage(), leaders, settings.soakS() / 2, settings);
    }

    private Plan judge(Pod next, Trial trial, Verdict verdict) {
        String reason = verdict.reason();
        return switch (verdict.kind()) {
            case WAIT -> Plan.resting(soaking(trial, reason)).judging(trial);
            case REVERT -> reject(trial.stage() == Stage.LEADER ? "with the canary as leader, " + reason : reason);
            // An updated leader may be the cause, so the next soak is under an old one.
            case HOLD ->
                Plan.resting(status.at(Phase.HELD, SOAKING_AGAIN, reason, nowS).with(Stage.FOLLOWER));
            case PROMOTE -> promote(next, trial, reason);
        };
    }

    /** A held rollout stays held until a soak passes, so that its alert does not flap. */
    private RolloutStatus soaking(Trial trial, String reason) {
        String role = trial.stage() == Stage.ANY_ROLE ? "" : " as " + RolloutStatus.word(trial.stage());
        String step = "judging " + trial.updatedUids().size() + " of " + trial.replicas() + " stores" + role;
        return status.step().equals(SOAKING_AGAIN) ? status : status.at(Phase.PROGRESSING, step, reason, nowS);
    }

    private Plan promote(Pod next, Trial trial, String reason) {
        if (trial.stage() == Stage.FOLLOWER) {
            return Plan.resting(status.with(Stage.LEADER));
        }
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            return Plan.resting(waiting("waiting to continue", obstacle.get())).judging(trial);
        }
        if (trial.stage() == Stage.LEADER) {
            status = status.with(Stage.ANY_ROLE);
        }
        return replace(next, reason);
    }

    /** All pods are updated. Kubernetes makes the revision current once they are ready. */
    private Plan finish() {
        status = waiting("starting the last store", unreadyPod().orElse(""));
        return status.phase() == Phase.HELD && unreadyPod().isPresent()
                ? reject(status.message() + " after " + settings.timeoutS() + " s")
                : Plan.resting(status);
    }

    private Plan reject(String reason) {
        String step;
        if (!set.isChanging()) {
            step = "on all stores until the commit is reverted";
        } else if (wasStopped()) {
            step = "no store starts until the commit is reverted";
        } else {
            boolean isBack = notCurrent().isEmpty()
                    && (unreadyPod().isEmpty() || status.step().equals("taken back"));
            step = isBack ? "taken back" : "taking back";
        }
        return Plan.resting(status.at(Phase.REJECTED, step, reason, nowS)).deleting(nextToTakeBack(notCurrent()), set);
    }

    /** A pod that serves goes only while all voters do. The safe stop then checks the quorum of each shard. */
    private Optional<Pod> nextToTakeBack(List<Pod> pods) {
        Optional<Pod> unready =
                pods.stream().filter(pod -> !pod.isReady() && !pod.isStopping()).findFirst();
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
                .filter(pod -> pod.exists() && !set.isUpdated(pod) && !pod.isReady() && !pod.isStopping())
                .findFirst();
        String step = set.updated().size() + " of " + set.pods().size() + " stores updated without judgement";
        return Plan.lowered(waiting(step, unreadyPod().orElse("")).with(Stage.UNJUDGED), 0)
                .deleting(broken, set);
    }

    /** Why no further pod may be replaced now. */
    private Optional<String> obstacle() {
        if (cluster.dataFormat() < FORMAT_WITH_KEYSPACES) {
            return Optional.of("the probes need data format " + FORMAT_WITH_KEYSPACES + ": run ashlar finalize");
        }
        return Optional.of(set.obstacle())
                .filter(text -> !text.isEmpty())
                .or(this::unreadyPod)
                .or(() -> cluster.unhealthy().values().stream().findFirst());
    }

    /** The status of a step that counts as held after the timeout. */
    private RolloutStatus waiting(String step, String message) {
        boolean overdue = status.step().equals(step) && nowS - status.sinceS() >= settings.timeoutS();
        return status.at(overdue ? Phase.HELD : Phase.PROGRESSING, step, message, nowS);
    }

    private Optional<String> unreadyPod() {
        return set.pods().stream().filter(pod -> !pod.isReady()).findFirst().map(Pod::describe);
    }

    private List<Pod> notCurrent() {
        return set.pods().stream()
                .filter(pod -> pod.exists() && !pod.revision().equals(set.current()))
                .toList();
    }

    private boolean wasStopped() {
        return set.pods().stream().anyMatch(pod -> pod.state().equals(Pod.STOPPED));
    }

    private static String stopping(Pod pod) {
        return "stopping " + pod.name();
    }

    private static String creating(Pod pod) {
        return "creating " + pod.name();
    }
}
