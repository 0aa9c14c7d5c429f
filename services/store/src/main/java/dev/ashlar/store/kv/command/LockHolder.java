package dev.ashlar.store.kv.command;

/**
 * Holder of a lock.
 *
 * @param token fencing token of the holder
 * @param leftMs remaining time in milliseconds, unless the lock is renewed; 0 when the lock is about to be freed
 */
public record LockHolder(String owner, long token, long leftMs) {}
