package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Response to a heartbeat: the state of the cluster, and orders for the store. Shards and stores are omitted if the
 * store has them already, according to the {@code view} in its request; {@code view} is 0 from a version that does not
 * number its views. {@code fenced} means that a newer incarnation exists: stop serving. {@code format} is the data
 * format to which the cluster is finalized, 0 from a version that does not report it. {@code coordinators},
 * {@code problems} and {@code warnings}, which are those of {@link ClusterView}, are null from such a version.
 * So is {@code seed}, the word of the cluster's {@link SeedState}. {@code replicasWanted} is the number of voters
 * that each shard should have, 0 from a version before 0.7.0.
 */
public record HeartbeatResponse(
        boolean fenced,
        long mapEpoch,
        List<ShardInfo> shards,
        List<StoreInfo> stores,
        List<Order> orders,
        int format,
        long view,
        List<CoordinatorInfo> coordinators,
        List<String> problems,
        List<String> warnings,
        String seed,
        int replicasWanted) {
    /** Response without the coordinators, the problems and the warnings. */
    public HeartbeatResponse(
            boolean fenced,
            long mapEpoch,
            List<ShardInfo> shards,
            List<StoreInfo> stores,
            List<Order> orders,
            int format,
            long view) {
        this(fenced, mapEpoch, shards, stores, orders, format, view, List.of(), null, null, null, 0);
    }

    /** Response without a data format and a view number. */
    public HeartbeatResponse(
            boolean fenced, long mapEpoch, List<ShardInfo> shards, List<StoreInfo> stores, List<Order> orders) {
        this(fenced, mapEpoch, shards, stores, orders, 0, 0);
    }

    /** This response with the coordinators, the problems and the warnings of a view, and the state of seeding. */
    public HeartbeatResponse with(ClusterView cluster, SeedState seeding, int wanted) {
        return new HeartbeatResponse(
                fenced,
                mapEpoch,
                shards,
                stores,
                orders,
                format,
                view,
                cluster.coordinators(),
                cluster.problems(),
                cluster.warnings(),
                seeding.word(),
                wanted);
    }
}
