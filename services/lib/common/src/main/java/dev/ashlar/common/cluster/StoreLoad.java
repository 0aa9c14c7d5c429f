package dev.ashlar.common.cluster;

/**
 * Requests for keys that a store has answered lately, without those that wait for something.
 *
 * @param readsPerS reads of keys and lists a second
 * @param writesPerS all other requests a second; a batch is one
 * @param failedPerS requests a second, of both kinds, that got no answer from the cluster
 * @param p99Ms time in milliseconds within which 99 % of the answers began; 0 without requests
 */
public record StoreLoad(double readsPerS, double writesPerS, double failedPerS, long p99Ms) {
    /** Of a store that has not told it. */
    public static final StoreLoad UNKNOWN = new StoreLoad(0, 0, 0, 0);
}
