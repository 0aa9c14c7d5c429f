package dev.ashlar.coordinator.rollout.verdict;

import java.util.Optional;
import java.util.Set;

/**
 * One store at one moment.
 *
 * @param state {@code ready}, {@code unready}, {@code stopping}, {@code missing}, {@code outdated}, {@code unknown}, or
 *     the kubelet's reason for a container that cannot start, such as {@code CrashLoopBackOff}
 * @param cause why the pod has crashed or cannot start, as far as Kubernetes tells; or empty
 * @param readySince changes whenever the readiness does
 * @param obstacle why the sample does not count although the pod is ready, such as an unhealthy voter; or empty
 */
public record PodSample(
        String name,
        boolean updated,
        String state,
        int restarts,
        String cause,
        String uid,
        String readySince,
        StoreMetrics metrics,
        ProbeResult probes,
        String obstacle) {

    boolean isReady() {
        return state.equals("ready");
    }

    boolean isSameProcess(PodSample other) {
        return uid.equals(other.uid) && restarts == other.restarts;
    }

    boolean runsNewRevision() {
        return updated && !Set.of("outdated", "stopping", "missing", "unknown").contains(state);
    }

    /** The state of a pod as a sentence. */
    public static String describe(String name, String state, String cause) {
        return switch (state) {
            case "unknown" -> "kubectl cannot read the state of " + name;
            case "outdated" -> name + " still runs the old version";
            case "unready" -> because(name + " is not ready", cause);
            case "missing" -> because(name + " is missing", cause);
            case "ready", "stopping" -> name + " is " + state;
            default -> because(name + " is in " + state, cause);
        };
    }

    /** The fault of an updated pod that Kubernetes alone shows. */
    public static Optional<String> crash(String name, String state, int restarts, String cause) {
        if (isFatal(state)) {
            return Optional.of(describe(name, state, cause));
        }
        return restarts > 0 ? Optional.of(because(name + " has crashed and was restarted", cause)) : Optional.empty();
    }

    /** Whether the kubelet's reason for a waiting container rejects its revision at once. */
    public static boolean isFatal(String reason) {
        return reason.matches("\\w*BackOff|InvalidImageName");
    }

    public static String lostReadiness(String name, String cause) {
        return because(name + " has lost its readiness", cause);
    }

    static String because(String fault, String cause) {
        return cause.isEmpty() ? fault : fault + ": " + cause;
    }
}
