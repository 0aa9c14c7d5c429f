package dev.ashlar.raft.engine;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Random faults of a simulated cluster. Unlike {@link SimFaults}, they overlap, and may strike every node. */
final class SimOverlappingFaults {
    private static final long MS = 1_000_000;
    private static final long DAY = 86_400_000 * MS;
    private static final List<Timing> TIMINGS =
            List.of(new Timing(100, 600), new Timing(250, 1_500), new Timing(250, 3_000));

    private final SimCluster cluster;
    private final SimWorld world;
    private final boolean mixesSettings;
    private List<SimEngine.Version> versions = List.of();
    private boolean strikesStates;
    /** Changes when the scheduled repairs are cancelled. */
    private int generation;

    SimOverlappingFaults(SimCluster cluster, boolean mixesSettings) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.mixesSettings = mixesSettings;
        cluster.nodes().forEach(this::reconfigure);
    }

    /** Adds damaged states, also at a start, full disks of states, and hanging apply threads. */
    void strikeStates() {
        strikesStates = true;
    }

    /** Lets each process run this version or a release, so that restarts are upgrades and rollbacks. */
    void mixWith(SimEngine.Version release) {
        versions = List.of(SimEngineAdapter.VERSION, release);
        cluster.nodes().forEach(this::reconfigure);
    }

    /** Causes a fault, mostly of this node. Faults of processes and disks end by themselves. */
    void strike(SimNode node) {
        if (strikesStates && node.runs(0) && world.random.nextInt(3) == 0) {
            strikeState(node);
            return;
        }
        switch (world.random.nextInt(19)) {
            case 0, 1 -> restart(node);
            case 2 -> cluster.nodes().forEach(this::restart);
            case 3 -> {
                if (node.isUp()) {
                    node.pause();
                    later(node::resume);
                }
            }
            case 4 -> {
                node.diskHangs();
                later(node::diskAnswers);
            }
            case 5 -> {
                node.syncDelayNanos = world.random.nextLong(1_000 * MS);
                later(() -> node.syncDelayNanos = 0);
            }
            case 6, 7 -> world.isolate(node.id, cluster.others(node));
            case 8 -> world.isolate(node.id, Set.of(world.anyOf(cluster.nodes()).id));
            case 9, 10 -> split();
            case 11 -> disturbLinks(node);
            case 12, 13 -> cluster.nodes().forEach(node::refuse);
            case 14 -> node.refuse(world.anyOf(cluster.nodes()));
            case 16, 17 -> {
                if (node.isUp()) {
                    node.freeze();
                    if (world.random.nextBoolean()) {
                        world.isolate(node.id, cluster.others(node));
                    }
                    later(() -> {
                        cluster.read(0, node);
                        node.resume();
                    });
                }
            }
            case 15 -> cluster.nodes().forEach(other -> other.dialFailed(node));
            default -> cluster.nodes().forEach(this::disturbLinks);
        }
    }

    /** Repairs these nodes and the links between them. All other faults stay until the next call. */
    void repairOnly(Collection<SimNode> nodes) {
        generation++;
        for (SimNode node : nodes) {
            nodes.forEach(other -> world.rule(node.id, other.id, SimWorld.Rule.OPEN));
            node.syncDelayNanos = 0;
            if (strikesStates) {
                repairState(node);
            }
            node.diskAnswers();
            node.resume();
            start(node);
        }
    }

    private void strikeState(SimNode node) {
        SimState state = node.state(0);
        SimApplyThread thread = node.applyThread();
        switch (world.random.nextInt(4)) {
            case 0 -> state.damage();
            case 1 -> {
                node.startsDamaged = true;
                restart(node);
            }
            case 2 -> {
                state.diskFull(true);
                later(() -> state.diskFull(false));
            }
            default -> {
                thread.hangs(true);
                later(() -> thread.hangs(false));
            }
        }
    }

    private static void repairState(SimNode node) {
        node.startsDamaged = false;
        if (node.isUp()) {
            node.applyThread().hangs(false);
        }
        if (node.state(0) != null) {
            node.state(0).diskFull(false);
            if (node.state(0).everDamaged()) {
                node.kill(); // The next process finds the state intact.
            }
        }
    }

    private void restart(SimNode node) {
        if (world.random.nextBoolean()) {
            node.crash();
        } else {
            node.kill();
        }
        reconfigure(node);
        later(() -> start(node));
    }

    /** Gives the node's next process another machine's clock, and maybe other settings or another version. */
    private void reconfigure(SimNode node) {
        node.uptimeNanos = world.random.nextLong(DAY);
        if (!versions.isEmpty()) {
            node.version = world.anyOf(versions);
        }
        if (mixesSettings) {
            node.timing = world.anyOf(TIMINGS);
            node.fastFailover = world.random.nextBoolean();
        }
    }

    private static void start(SimNode node) {
        if (!node.isUp()) {
            node.start();
        }
    }

    private void later(Runnable repair) {
        int scheduledIn = generation;
        world.at(world.random.nextLong((world.random.nextBoolean() ? 20 : 3_000) * MS), () -> {
            if (generation == scheduledIn) {
                repair.run();
            }
        });
    }

    private void split() {
        world.heal();
        List<SimNode> all = world.shuffled(cluster.nodes());
        for (SimNode one : all.subList(0, all.size() / 2)) {
            all.stream().skip(all.size() / 2).forEach(other -> world.isolate(one.id, Set.of(other.id)));
        }
    }

    private void disturbLinks(SimNode node) {
        for (SimNode other : cluster.nodes()) {
            world.rule(node.id, other.id, anyRule());
            world.rule(other.id, node.id, anyRule());
        }
    }

    private SimWorld.Rule anyRule() {
        return switch (world.random.nextInt(9)) {
            case 0, 1 -> SimWorld.Rule.CUT;
            case 2 -> new SimWorld.Rule(0, world.random.nextLong(3_000 * MS), true);
            case 3 -> new SimWorld.Rule(0.4, world.random.nextLong(50 * MS), true);
            case 4 -> new SimWorld.Rule(0, 0, true, 0.3, 0);
            case 5 -> SimWorld.Rule.slow(2_000 + world.random.nextLong(20_000), 20 * MS);
            default -> SimWorld.Rule.OPEN;
        };
    }
}
