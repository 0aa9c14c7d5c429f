/**
 * The automatic rollout of the stores, which the leading coordinator runs. {@code Rollout} decides, {@code RolloutLoop}
 * observes and acts, and {@code StatefulSets} talks to Kubernetes. All progress is in the annotations of the stores'
 * StatefulSet, of which {@code RolloutRecord} keeps a copy; the coordinators' log gets only the usual choices of a
 * preferred leader. {@code Disks} enlarges the stores' claims. {@code ConditionLoop} reports the cluster's health to
 * Argo CD, as {@code ConditionRule} decides it, and reads the state of the backups.
 */
package dev.ashlar.coordinator.rollout;
