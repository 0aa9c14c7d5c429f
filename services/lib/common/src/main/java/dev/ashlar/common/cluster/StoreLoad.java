package dev.ashlar.common.cluster;

import java.util.List;
import java.util.Objects;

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
 * @param keyspaces the busiest keyspaces, at most {@link #KEYSPACES_MAX}; null when the store does not report them
 */
public record StoreLoad(
        double readsPerS,
        double writesPerS,
        double failedPerS,
        long p99Ms,
        long requestsTotal,
        long failedTotal,
        long latencyMsTotal,
        List<KeyspaceLoad> keyspaces) {
    public static final int KEYSPACES_MAX = 50;

    /** The load of a store that has not reported it, or is down. */
    public static final StoreLoad UNKNOWN = new StoreLoad(0, 0, 0, 0, 0, 0, 0);

    /**
     * The requests of a keyspace's clients at one store, in the last seconds. Every token may read it, so it has the
     * keyspace's number and not its name.
     *
     * @param refusedPerS requests beyond a limit of the keyspace, which {@code requestsPerS} does not include
     */
    public record KeyspaceLoad(int number, double requestsPerS, double refusedPerS) {}

    public StoreLoad {
        keyspaces = keyspaces == null
                ? null
                : keyspaces.stream()
                        .filter(Objects::nonNull)
                        .limit(KEYSPACES_MAX)
                        .toList();
    }

    /** A load without that of the keyspaces. */
    public StoreLoad(
            double readsPerS,
            double writesPerS,
            double failedPerS,
            long p99Ms,
            long requestsTotal,
            long failedTotal,
            long latencyMsTotal) {
        this(readsPerS, writesPerS, failedPerS, p99Ms, requestsTotal, failedTotal, latencyMsTotal, null);
    }
}
