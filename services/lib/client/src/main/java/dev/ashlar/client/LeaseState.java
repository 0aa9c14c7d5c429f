package dev.ashlar.client;

import java.time.Duration;
import java.util.List;

/**
 * The state of a lease in the cluster.
 *
 * @param left the remaining time, rounded down to seconds
 * @param keys the first 1,000 keys, if they were requested
 * @param moreKeys whether the lease has further keys
 */
public record LeaseState(String id, Duration ttl, Duration left, List<String> keys, boolean moreKeys) {}
