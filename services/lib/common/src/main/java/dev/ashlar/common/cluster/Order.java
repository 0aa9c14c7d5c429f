package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Order of a coordinator to a store. The store answers with an {@link OrderResult} of the same id, and executing an
 * order twice is harmless. {@code type} is the word of an {@link OrderType}; {@code target} is the affected replica;
 * {@code members} is the initial membership for create_replica.
 */
public record Order(long id, String type, int shard, ReplicaInfo target, List<ReplicaInfo> members) {
    public Order(long id, OrderType type, int shard, ReplicaInfo target, List<ReplicaInfo> members) {
        this(id, type.word(), shard, target, members);
    }
}
