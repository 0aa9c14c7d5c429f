package dev.ashlar.raft.engine;

import java.util.List;

/** Faults of a simulated cluster, and their repair. */
final class SimFaults {
    private SimFaults() {}

    /** Kinds of faults of a node, or for {@link #LOSSY} of the whole network. */
    enum Kind {
        KILL,
        PAUSE,
        FREEZE,
        PARTITION,
        ONE_WAY,
        LOSSY;

        /** Whether the unaffected nodes can elect a leader and commit within seconds. */
        boolean leavesAMajorityAlone() {
            return this == KILL || this == PAUSE || this == FREEZE || this == PARTITION;
        }
    }

    /** Causes a fault on so many nodes that a majority remains. */
    static Kind strike(SimCluster cluster) {
        SimWorld world = cluster.world;
        List<SimNode> matches =
                world.shuffled(cluster.nodes()).subList(0, (cluster.nodes().size() - 1) / 2);
        Kind kind = world.anyOf(List.of(Kind.values()));
        for (SimNode victim : matches) {
            switch (kind) {
                case KILL -> victim.kill();
                case PAUSE -> victim.pause();
                case FREEZE -> victim.freeze();
                case PARTITION -> world.isolate(victim.id, cluster.others(victim));
                case ONE_WAY -> oneWay(cluster, victim);
                case LOSSY -> lossy(cluster);
            }
        }
        return kind;
    }

    /** Repairs the network and starts all nodes. */
    static void mend(SimCluster cluster) {
        cluster.world.heal();
        for (SimNode node : cluster.nodes()) {
            node.resume();
            if (!node.isUp()) {
                node.start();
            }
        }
    }

    static void transferSomewhere(SimCluster cluster) {
        int group = cluster.world.random.nextInt(cluster.groupCount);
        cluster.leader(group)
                .ifPresent(leader -> leader.transfer(
                        group, cluster.world.anyOf(leader.status(group).voters())));
    }

    private static void oneWay(SimCluster cluster, SimNode victim) {
        boolean outgoing = cluster.world.random.nextBoolean();
        for (String other : cluster.others(victim)) {
            if (outgoing) {
                cluster.world.rule(victim.id, other, SimWorld.Rule.CUT);
            } else {
                cluster.world.rule(other, victim.id, SimWorld.Rule.CUT);
            }
        }
    }

    private static void lossy(SimCluster cluster) {
        for (SimNode from : cluster.nodes()) {
            for (String to : cluster.others(from)) {
                cluster.world.rule(from.id, to, new SimWorld.Rule(0.2, 5_000_000, true));
            }
        }
    }
}
