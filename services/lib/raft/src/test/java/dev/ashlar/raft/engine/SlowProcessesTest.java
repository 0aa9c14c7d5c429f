package dev.ashlar.raft.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Processes that get CPU time late, as on an overloaded machine. None of them counts as silent, and no leader changes
 * unless it is dead.
 */
class SlowProcessesTest extends SimClusterTest {
    private static final long MS = 1_000_000L;
    private static final int GROUPS = 4;

    private boolean late = true;

    @BeforeEach
    void start() {
        cluster = new SimCluster(23, 3, GROUPS, 1_000, directory);
        cluster.startAll();
        writeFor(5 * SECOND);
    }

    @Test
    void leadersStayWhenEachProcessRunsLateByHundredsOfMilliseconds() {
        int terms = terms();
        cluster.nodes().forEach(node -> runLate(node, 700 * MS));
        int before = cluster.acknowledgedCount();
        writeFor(120 * SECOND);
        assertThat(terms()).isEqualTo(terms);
        assertThat(cluster.acknowledgedCount() - before).isGreaterThan(1_000);
    }

    @Test
    void leadersStayWhenTheWholeMachinePauses() {
        int terms = terms();
        for (int i = 0; i < 20; i++) {
            cluster.nodes().forEach(SimNode::pause);
            cluster.world.runFor(2 * SECOND + cluster.world.random.nextLong(3 * SECOND));
            for (SimNode node : cluster.world.shuffled(cluster.nodes())) {
                node.resume();
                cluster.world.runFor(cluster.world.random.nextLong(100 * MS));
            }
            writeFor(SECOND);
            assertThat(terms()).as("after pause %d", i + 1).isEqualTo(terms);
        }
    }

    /**
     * A pause must neither extend a lease nor let a voter vote too early: {@link SimCluster#check} verifies this after
     * each turn.
     */
    @Test
    void noPauseBreaksALease() {
        cluster.nodes().forEach(node -> runLate(node, 4 * SECOND));
        writeFor(300 * SECOND);
        late = false;
        cluster.world.runFor(15 * SECOND);
        cluster.checkConverged();
    }

    /**
     * The voter's vote is needed. It must not mistake its own busy time for time in which it could not hear the leader.
     */
    @Test
    void aVoterWithLateTurnsGivesUpADeadLeader() {
        SimNode leader = cluster.leader(0).orElseThrow();
        SimNode busy = cluster.follower(0);
        busy.turnsAreDueAllTheTime();
        runLateEachTurn(busy);
        writeFor(5 * SECOND);
        assertThat(cluster.leader(0)).contains(leader);

        leader.kill();
        long killedAt = cluster.world.now();
        while (cluster.nodes().stream()
                .noneMatch(node -> node.isUp() && node.group(0).servingTerm() != 0)) {
            cluster.world.runFor(10 * MS);
            assertThat(cluster.world.now() - killedAt).as("ns without a leader").isLessThan(3 * SECOND);
        }
    }

    /** The sum of all groups' terms, which every election increases. */
    private int terms() {
        int sum = 0;
        for (int group = 0; group < GROUPS; group++) {
            int number = group;
            sum += cluster.nodes().stream()
                    .mapToInt(node -> node.group(number).status().term())
                    .max()
                    .orElseThrow();
        }
        return sum;
    }

    /** Lets a node run for up to 100 ms, then pauses it for up to {@code lateNanosMax}, repeatedly. */
    private void runLate(SimNode node, long lateNanosMax) {
        SimWorld world = cluster.world;
        world.at(world.random.nextLong(100 * MS), () -> {
            if (!late) {
                return;
            }
            node.pause();
            world.at(world.random.nextLong(lateNanosMax), () -> {
                node.resume();
                runLate(node, lateNanosMax);
            });
        });
    }

    /** Pauses a node for 80 to 150 ms before each turn. */
    private void runLateEachTurn(SimNode node) {
        node.pause();
        cluster.world.at(80 * MS + cluster.world.random.nextLong(70 * MS), () -> {
            node.resume();
            runLateEachTurn(node);
        });
    }

    private void writeFor(long nanos) {
        for (long end = cluster.world.now() + nanos; cluster.world.now() < end; ) {
            for (int group = 0; group < GROUPS; group++) {
                cluster.submit(group);
            }
            cluster.world.runFor(20 * MS);
        }
    }
}
