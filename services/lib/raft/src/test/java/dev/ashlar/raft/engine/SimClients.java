package dev.ashlar.raft.engine;

/**
 * Clients of a simulated cluster. They write to every group, and sometimes read from any replica, until they are
 * stopped.
 */
final class SimClients {
    private static final int READS_IN = 8;

    private final SimCluster cluster;
    private boolean stopped;

    private SimClients(SimCluster cluster) {
        this.cluster = cluster;
    }

    static SimClients start(SimCluster cluster) {
        SimClients clients = new SimClients(cluster);
        cluster.world.at(0, clients::tick);
        return clients;
    }

    void stop() {
        stopped = true;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        SimWorld world = cluster.world;
        for (int group = 0; group < cluster.groupCount; group++) {
            if (world.random.nextInt(3) == 0) {
                cluster.submit(group);
            }
            for (SimNode node : cluster.nodes()) {
                // In every other second, each replica that believes to lead gets many reads. The cluster checks the
                // lease of the last release after each turn.
                boolean leads = node.isUp()
                        && node.replica(group) != null
                        && node.replica(group).leads();
                if (leads && world.now() / 1_000_000_000 % 2 == 0) {
                    node.replica(group).renewLease();
                    if (world.random.nextBoolean()) {
                        cluster.read(group, node);
                    }
                }
            }
            if (world.random.nextInt(READS_IN) == 0) {
                cluster.read(group, world.anyOf(cluster.nodes()));
            }
        }
        world.at(1_000_000 + world.random.nextLong(40_000_000), this::tick);
    }
}
