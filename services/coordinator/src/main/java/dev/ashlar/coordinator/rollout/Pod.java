package dev.ashlar.coordinator.rollout;

import java.util.Map;

import dev.ashlar.coordinator.rollout.verdict.PodSample;

/**
 * A pod of the stores.
 *
 * @param uid empty if the pod is missing
 * @param state as in {@code PodSample}, or {@link #STOPPED}
 * @param cause why the pod has crashed, cannot start or cannot be created, as far as Kubernetes tells; or empty
 * @param hasLostNode whether its node is unreachable, or has ended its container, as by a reboot
 * @param isInherited whether it is older than the StatefulSet, which has adopted it
 * @param ports the container's ports by name
 */
record Pod(
        int ordinal,
        String uid,
        String revision,
        String state,
        int restarts,
        String cause,
        boolean hasLostNode,
        boolean isInherited,
        String readySince,
        String ip,
        Map<String, Integer> ports) {

    /** State of a pod from the template of a stopped cluster, whose scheduling gate keeps it from starting. */
    static final String STOPPED = "SchedulingGated";

    static Pod missing(int ordinal) {
        return missing(ordinal, "");
    }

    /** @param refusal why the API server has refused to create the pod; or empty */
    static Pod missing(int ordinal, String refusal) {
        return new Pod(ordinal, "", "", "missing", 0, refusal, false, false, "", "", Map.of());
    }

    String name() {
        return "store-" + ordinal;
    }

    boolean exists() {
        return !uid.isEmpty();
    }

    boolean isReady() {
        return state.equals("ready");
    }

    boolean isStopping() {
        return state.equals("stopping");
    }

    boolean isDown() {
        return exists() && !isReady() && !isStopping();
    }

    String describe() {
        return PodSample.describe(name(), state, cause);
    }
}
