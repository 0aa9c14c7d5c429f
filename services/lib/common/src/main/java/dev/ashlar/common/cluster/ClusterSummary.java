package dev.ashlar.common.cluster;

/**
 * The state of a cluster in one line, from the leading coordinator.
 *
 * @param text for people: the rollout, planned restarts and the fault tolerance
 * @param progressing whether the health is degraded only by planned restarts that are not overdue
 * @param faultTolerance how many more stores may fail before a shard loses its quorum; -1 when unknown
 */
public record ClusterSummary(String text, boolean progressing, int faultTolerance) {
    /** The summary in the view of any process other than the leading coordinator. */
    public static final ClusterSummary NONE = new ClusterSummary("", false, -1);
}
