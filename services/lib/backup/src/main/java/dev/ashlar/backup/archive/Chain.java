package dev.ashlar.backup.archive;

/**
 * Log objects that continue one another, and their bases: one folder of the archive. An archiver begins a new chain
 * when it cannot continue the last one. Replay never leaves a chain.
 *
 * @param timeline from 1; raised when the cluster's log turns out to differ from the archived one
 * @param startMs time of the first cut
 */
public record Chain(String clusterId, int timeline, long startMs) {
    static final int LAYOUT = 1;
    static final String ROOT = "archive/";

    String folder() {
        return ROOT + "v" + LAYOUT + "/" + clusterId + "/" + timeline + "/" + Times.inName(startMs) + "/";
    }

    /** The name by which users select the timeline, such as {@code 4b9f3f0e-1}. */
    public String timelineName() {
        return clusterId.substring(0, Math.min(8, clusterId.length())) + "-" + timeline;
    }
}
