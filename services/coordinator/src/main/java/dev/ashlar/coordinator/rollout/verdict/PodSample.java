package dev.ashlar.coordinator.rollout.verdict;

import java.util.Optional;
import java.util.Set;

/**
 * One store at one moment.
 *
 * @param state {@code ready}, {@code unready}, {@code stopping}, {@code missing}, {@code outdated}, {@code unknown}, or
 *     the kubelet's reason for a container that cannot start, such as {@code CrashLoopBackOff}
 * @param readySince changes whenever the readiness does
 * @param obstacle why the sample does not count although the pod is ready, such as an unhealthy voter; or empty
 */
public record PodSample(
        String name,
        boolean updated,
        String state,
        int restarts,
        String uid,
        String readySince,
        StoreMetrics metrics,
        ProbeResult probes,
        String obstacle) {

    boolean isReady() {
        return state.equals("ready");
    }

    boolean runsNewRevision() {
        return updated && !Set.of("outdated", "stopping", "missing", "unknown").contains(state);
    }

    /** The state of a pod as a sentence. */
    public static String describe(String name, String state) {
        return switch (state) {
            case "unknown" -> "kubectl cannot read the state of " + name;
            case "outdated" -> name + " still runs the old version";
            case "unready" -> name + " is not ready";
            case "ready", "stopping", "missing" -> name + " is " + state;
            default -> name + " is in " + state;
        };
    }

    /** The fault of an updated pod that Kubernetes alone shows. */
    public static Optional<String> crash(String name, String state, int restarts) {
        if (state.endsWith("BackOff") || state.equals("InvalidImageName")) {
            return Optional.of(describe(name, state));
        }
        return restarts > 0 ? Optional.of(name + " has crashed and was restarted") : Optional.empty();
    }
}
