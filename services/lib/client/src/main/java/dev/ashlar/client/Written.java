package dev.ashlar.client;

/**
 * The result of a put.
 *
 * @param revision the key's new revision
 * @param created whether the key did not exist before
 * @param shard the shard that has the key
 */
public record Written(String key, long revision, boolean created, int shard) {}
