package dev.ashlar.client;

import java.time.Duration;

/**
 * The holder of a lock.
 *
 * @param left the longest time for which the lock stays held without a renewal
 */
public record LockHolder(String owner, long fencingToken, Duration left) {}
