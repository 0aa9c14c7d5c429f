/**
 * The automatic rollout of the stores, which the leading coordinator runs. {@code Rollout} decides, {@code RolloutLoop}
 * observes and acts, and {@code StatefulSets} talks to Kubernetes. All progress is in the annotations of the stores'
 * StatefulSet, of which {@code RolloutRecord} keeps a copy; the coordinators' log gets only the usual choices of a
 * preferred leader. {@code Disks} enlarges the stores' claims.
 */
package dev.ashlar.coordinator.rollout;
