package dev.ashlar.common.cluster;

import java.util.Map;

/**
 * Response to a registration.
 *
 * <p>The disk is an old copy if it has recorded a lower incarnation than {@code incarnationBefore}, or if its log ends
 * before {@code logPosition}. Both values are 0 when unknown.
 *
 * @param clusterId a UUID
 * @param incarnation higher than every earlier incarnation of this name
 * @param incarnationBefore incarnation of the last process on this disk that reported its log position; older versions
 *     do not store their incarnation reliably
 * @param logPosition the highest log position that this process reported
 * @param soleVoters replicas on this disk that are the only voters of their shards, by shard: no other store has their
 *     data. A response without this field, as from an older version, says nothing about the disk
 */
public record RegisterResponse(
        String clusterId,
        long incarnation,
        int shards,
        long heartbeatMs,
        long incarnationBefore,
        long logPosition,
        Map<Integer, Long> soleVoters) {
    public RegisterResponse {
        if (soleVoters == null) {
            incarnationBefore = 0;
            logPosition = 0;
        }
        soleVoters = soleVoters == null ? Map.of() : Map.copyOf(soleVoters);
    }

    /** Response without information about the disk. */
    public RegisterResponse(String clusterId, long incarnation, int shards, long heartbeatMs) {
        this(clusterId, incarnation, shards, heartbeatMs, 0, 0, Map.of());
    }

    /** This response without information about the disk. */
    public RegisterResponse withoutMark() {
        return new RegisterResponse(clusterId, incarnation, shards, heartbeatMs);
    }
}
