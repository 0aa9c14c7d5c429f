package dev.ashlar.client;

import java.time.Duration;

/**
 * Who holds a lock.
 *
 * @param owner the one it was acquired by
 * @param left for how long at most, unless it is prolonged
 */
public record LockHolder(String owner, long fencingToken, Duration left) {}
