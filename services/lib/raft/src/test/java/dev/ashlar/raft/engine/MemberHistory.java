package dev.ashlar.raft.engine;

import java.nio.file.Path;
import java.util.List;

/**
 * One seeded history of a group with continuous membership changes, under kills, pauses, partitions and a lossy
 * network. A snapshot is taken every few entries, so that changes, elections and snapshots often coincide.
 *
 * @param shard whether the members change like those of shards, or like those of the coordinators' group
 * @param lyingDisk whether disks report writes as durable before they are: the checks must detect the loss
 */
record MemberHistory(long seed, boolean shard, boolean lyingDisk) {
    private static final long SECOND = 1_000_000_000L;
    private static final int ROUNDS = 6;
    private static final int SNAPSHOT_EVERY = 16;

    /**
     * Runs the history to its end.
     *
     * @return number of orders that changed, or tried to change, the members
     * @throws AssertionError that begins with the seed when a guarantee was violated
     */
    int play(Path directory) {
        SimCluster cluster = new SimCluster(seed, shard ? 5 : 4, 1, SNAPSHOT_EVERY, directory);
        cluster.lyingDisk = lyingDisk;
        cluster.reserve = seed % 2 == 1 ? LogReserve.ON : LogReserve.OFF;
        cluster.heavyEvery = SimApplyThread.heavyEvery(seed);
        cluster.nodes().stream().skip(3).forEach(node -> cluster.spares.add(node.id));
        try {
            return play(cluster);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(this + ": " + e.getMessage(), e);
        } finally {
            cluster.nodes().forEach(SimNode::kill);
        }
    }

    private int play(SimCluster cluster) {
        SimWorld world = cluster.world;
        cluster.startAll();
        SimClients clients = SimClients.start(cluster);
        world.runFor(3 * SECOND);
        SimPlacement placement = SimPlacement.start(cluster, 0, shard);
        for (int round = 0; round < ROUNDS; round++) {
            world.runFor(world.random.nextLong(2 * SECOND));
            SimFaults.strike(cluster);
            world.runFor(world.random.nextLong(4 * SECOND));
            SimFaults.mend(cluster);
        }
        placement.stop();
        world.runFor(3 * SECOND);
        SimFaults.mend(cluster);
        world.runFor(5 * SECOND);
        List<Integer> before = cluster.acknowledgedPerGroup();
        world.runFor(2 * SECOND);
        cluster.checkProgress(before);
        clients.stop();
        world.runFor(5 * SECOND);
        cluster.checkConverged();
        return placement.changes();
    }
}
