package dev.ashlar.coordinator.rollout.verdict;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import dev.ashlar.coordinator.rollout.verdict.ProbeResult.Outcome;

/** The results of the probes during a soak. One wrong result is a fault; errors must repeat. */
final class ProbeTally {
    /** An election fails at most two rounds, since a request waits for a leader. */
    private static final int FAILED_ROUNDS_MIN = 3;

    private static final double FAILED_SHARE_MAX = 0.05;

    private final Soak.Mode mode;
    private int rounds;
    private int blamedRounds;
    private int unclearRounds;
    private boolean oldPodsFail;
    private Optional<Verdict> verdict = Optional.empty();

    ProbeTally(Soak.Mode mode) {
        this.mode = mode;
    }

    void add(List<PodSample> pods) {
        if (pods.stream().noneMatch(pod -> pod.updated() && pod.probes().outcome() != Outcome.NOT_RUN)) {
            return;
        }
        // Until an updated pod leads, the probes of all pods pass through a failing one.
        if (mode == Soak.Mode.OLD_PODS_FAIL
                && pods.stream().anyMatch(pod -> !pod.obstacle().isEmpty())) {
            return;
        }
        rounds++;
        oldPodsFail |=
                pods.stream().anyMatch(pod -> !pod.updated() && pod.probes().isFault());
        Optional<PodSample> worst = pods.stream()
                .filter(pod -> mode.judges(pod) && pod.probes().isFault())
                .max(Comparator.comparing(ProbeTally::isWrong).thenComparing(PodSample::updated));
        if (worst.isEmpty() || verdict.isPresent()) {
            return;
        }
        PodSample pod = worst.get();
        // All pods have passed under an old leader, so an updated leader is to blame for the failure of any pod.
        boolean blamed = mode == Soak.Mode.CANARY_LEADS
                || (pod.updated()
                        && pods.stream()
                                .anyMatch(old -> !old.updated() && old.probes().outcome() == Outcome.PASSED));
        int failed = blamed ? ++blamedRounds : ++unclearRounds;
        if (isWrong(pod) || (failed >= FAILED_ROUNDS_MIN && failed > FAILED_SHARE_MAX * rounds)) {
            verdict = Optional.of(
                    blamed
                            ? Verdict.revert(describe(pod))
                            : Verdict.holdForOldPods(describe(pod) + ". Old pods do not pass the probes"));
        }
    }

    Optional<Verdict> verdict() {
        return verdict;
    }

    boolean oldPodsFail() {
        return oldPodsFail;
    }

    String figures() {
        return "probes: " + (rounds - blamedRounds - unclearRounds) + " of " + rounds + " rounds passed";
    }

    static String describe(PodSample pod) {
        String what =
                switch (pod.probes().outcome()) {
                    case PASSED -> " has passed the probes";
                    case FAILED, NO_KEYSPACE -> " has failed the probe ";
                    case WRONG -> " has returned a wrong result for the probe ";
                    case NOT_RUN -> " cannot be probed: ";
                };
        return pod.name() + what + pod.probes().detail();
    }

    private static boolean isWrong(PodSample pod) {
        return pod.probes().outcome() == Outcome.WRONG;
    }
}
