/**
 * Tracks the leader of each shard by {@code GET /v1/cluster}, so that a client can save a hop by sending requests
 * directly to the leaders. This is only an optimization: any store forwards requests, so a call goes to the given
 * endpoints if its leader is unknown or unreachable. The {@link dev.ashlar.client.route.LeaderMap} is used by the load
 * generator too.
 */
package dev.ashlar.client.route;
