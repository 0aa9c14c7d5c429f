package dev.ashlar.common.cluster;

/**
 * Requests for keys that a store has served by both APIs, without those that wait for something. Rates and
 * {@code p99Ms} are of the last ten heartbeats. Totals count from the start of the process, and are 0 from a version
 * that does not report them.
 *
 * @param readsPerS reads of keys and lists a second
 * @param writesPerS all other requests a second; a batch is one
 * @param failedPerS requests a second, of both kinds, that the cluster failed
 * @param p99Ms time in milliseconds within which 99 % of the responses began; 0 without requests
 * @param latencyMsTotal sum of the latencies of {@code requestsTotal}
 */
public record StoreLoad(
        double readsPerS,
        double writesPerS,
        double failedPerS,
        long p99Ms,
        long requestsTotal,
        long failedTotal,
        long latencyMsTotal) {
    /** The load of a store that has not reported it, or is down. */
    public static final StoreLoad UNKNOWN = new StoreLoad(0, 0, 0, 0, 0, 0, 0);
}
