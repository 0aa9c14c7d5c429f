package dev.ashlar.common.cluster;

import java.util.List;

/**
 * The last 15 minutes of a cluster. Times are of the leading coordinator's wall clock, in milliseconds since 1970, and
 * all lists are oldest first.
 *
 * @param stepMs length of a sample; 0 when there is no timeline
 * @param samples one for each step in which a coordinator led
 * @param changes phase changes, including each process's last change before {@code fromMs}
 * @param events the newest events of the journal that concern processes or outages
 */
public record Timeline(
        long fromMs, long toMs, long stepMs, List<Sample> samples, List<PhaseChange> changes, List<Event> events) {
    /** The timeline in a response to a request that asked for none, or from a process that has none. */
    public static final Timeline NONE = new Timeline(0, 0, 0, List.of(), List.of(), List.of());

    /**
     * The step that begins at {@code atMs}.
     *
     * @param requestsPerS requests for keys of both APIs, at all stores
     * @param failed requests that the cluster failed
     * @param p99Ms highest {@link StoreLoad#p99Ms} of a store
     * @param restarts starts of stores and coordinators that had run before
     * @param leaderChanges new leaders of shards
     */
    public record Sample(long atMs, double requestsPerS, long failed, long p99Ms, int restarts, int leaderChanges) {}

    /**
     * A process has this {@link Phase} and version from {@code atMs} until its next change. The phase is unknown
     * while no coordinator leads.
     *
     * @param planned whether the process is down after a planned stop
     */
    public record PhaseChange(long atMs, String process, String phase, String version, boolean planned) {}
}
