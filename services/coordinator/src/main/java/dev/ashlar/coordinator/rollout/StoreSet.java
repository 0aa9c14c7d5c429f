package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stores' StatefulSet and its pods.
 *
 * @param current the revision from which Kubernetes creates the pods below the partition
 * @param update the revision of the pod template
 * @param version the tag of the template's image
 * @param pods one for each wanted ordinal, in order
 * @param obstacle why Kubernetes is not ready for the next pod, such as a rollout of the coordinators; or empty
 */
record StoreSet(
        String current,
        String update,
        String version,
        int partition,
        Map<String, String> annotations,
        List<Pod> pods,
        String obstacle) {

    boolean isUpdated(Pod pod) {
        return pod.revision().equals(update);
    }

    boolean isCurrent(Pod pod) {
        return pod.revision().equals(current);
    }

    List<Pod> updated() {
        return pods.stream().filter(this::isUpdated).toList();
    }

    /** The pod that the StatefulSet controller would replace next. */
    Optional<Pod> next() {
        return pods.reversed().stream().filter(pod -> !isUpdated(pod)).findFirst();
    }

    /** Whether the pod template is not yet Kubernetes' current revision. */
    boolean isChanging() {
        return !current.equals(update);
    }
}
