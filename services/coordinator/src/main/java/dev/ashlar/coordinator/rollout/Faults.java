package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Optional;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.coordinator.rollout.Condition.Cause;
import dev.ashlar.coordinator.rollout.verdict.PodSample;

/**
 * The faults that need a person even while the cluster serves: a pod that cannot start, and a certificate near its end.
 *
 * @param down the pods that exist, but are neither ready nor stopping
 * @param warnings this process's lines for {@link ClusterView#warnings}; all processes share one certificate
 */
record Faults(List<DownPod> down, List<String> warnings) {
    /** @param state as in {@link Pod} */
    record DownPod(String name, String state, String cause) {}

    /**
     * The condition to report. An outage outranks these faults, but names the certificate, which may be its cause.
     *
     * @param ofCluster the decision of {@link ConditionRule}
     * @param before the last report
     */
    Condition over(Condition ofCluster, Condition before) {
        if (ofCluster.health().equals("degraded")) {
            return certificate()
                    .map(fault -> new Condition(ofCluster.cause(), fault.message() + " " + ofCluster.message()))
                    .orElse(ofCluster);
        }
        return failingPod(before).or(this::certificate).orElse(ofCluster);
    }

    /** The kubelet leaves its back-off for each new attempt, so the report stays for as long as the pod is down. */
    private Optional<Condition> failingPod(Condition before) {
        if (before.cause() == Cause.POD_FAILING
                && down.stream().anyMatch(pod -> before.message().contains(". " + pod.name() + " is in "))
                && down.stream().noneMatch(pod -> PodSample.isFatal(pod.state()))) {
            return Optional.of(before);
        }
        return down.stream()
                .filter(pod -> PodSample.isFatal(pod.state()))
                .findFirst()
                .map(pod -> new Condition(
                        Cause.POD_FAILING,
                        "A pod cannot start: correct its image or its settings, or revert the commit. "
                                + PodSample.describe(pod.name(), pod.state(), pod.cause())));
    }

    private Optional<Condition> certificate() {
        return warnings.stream()
                .filter(warning -> warning.startsWith(ClusterView.CERTIFICATE_CRITICAL))
                .findFirst()
                .map(warning -> new Condition(
                        Cause.CERTIFICATE, warning.substring(ClusterView.CERTIFICATE_CRITICAL.length()) + "."));
    }
}
