package dev.ashlar.common.cluster;

/**
 * The StatefulSet of the stores, as one store has last read it.
 *
 * @param resourceVersion grows with every change of the StatefulSet, so the highest one marks the newest reading
 * @param version tag of the image in the pod template; empty when the image has none
 * @param updated pods that were created from the current template
 * @param inProgress whether the current template has yet to reach all pods
 */
public record RolloutTarget(
        long resourceVersion, String version, int replicas, int partition, int updated, boolean inProgress) {}
