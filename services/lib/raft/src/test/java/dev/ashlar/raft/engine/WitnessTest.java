package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.GroupStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A replica that cannot apply its entries still supports the quorum of its group. */
@Tag("seeded")
class WitnessTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 200;

    private SimNode leader;
    private SimNode second;
    private SimNode third;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theOnlyIntactVoterLeadsAndRemovesTheOthers(int seed) {
        form(seed, 3);
        leader.state(0).damage();
        second.state(0).damage();
        write(1);
        cluster.world.runFor(6 * SECOND);

        assertThat(cluster.leader(0)).contains(third);
        assertThat(write(10)).isEqualTo(10);
        for (SimNode damaged : List.of(leader, second)) {
            CompletableFuture<Void> removal = third.remove(0, cluster.member(damaged.id));
            cluster.world.runFor(SECOND);
            assertThat(removal).isCompleted();
        }
        cluster.checkConverged();
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "3, 3", "4, 3", "5, 4", "6, 4", "7, 4"})
    void aWitnessWithTheLongestLogPassesItOn(int seed, int voters) {
        form(seed, voters);
        second.state(0).damage();
        List<SimNode> lagging = cluster.nodes().stream()
                .filter(node -> node != leader && node != second)
                .toList();
        lagging.forEach(SimNode::kill);
        assertThat(write(150)).isEqualTo(150);

        leader.kill();
        lagging.forEach(SimNode::start);
        for (int i = 0; i < 10_000; i++) {
            cluster.world.runFor(SECOND / 1_000);
            cluster.read(0, second);
            assertThat(second.group(0).status().role()).isNotEqualTo(GroupStatus.Role.LEADER);
            assertThat(second.group(0).servingTerm()).isZero();
        }

        assertThat(write(10)).isEqualTo(10);
        assertThat(third.state(0).applied()).hasSize(160);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "3, false", "4, false"})
    void witnessesAreRemovedWhileALearnerCatchesUp(int seed, boolean isLearnerCutOff) {
        cluster = new SimCluster(seed, 4, 1, SNAPSHOT_EVERY, directory);
        SimNode spare = cluster.nodes().getLast();
        cluster.spares.add(spare.id);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        List<SimNode> witnesses = cluster.nodes().stream()
                .filter(node -> node != leader && node != spare)
                .toList();
        witnesses.forEach(node -> node.state(0).damage());
        write(SNAPSHOT_EVERY + 10);
        spare.create(0, cluster.member(spare.id), cluster.voters(), List.of());
        if (isLearnerCutOff) {
            cluster.world.isolate(spare.id, cluster.others(spare));
        }

        writeDuring(leader.addLearner(0, cluster.member(spare.id)));
        witnesses.forEach(node -> writeDuring(leader.remove(0, cluster.member(node.id))));
        cluster.world.heal();
        cluster.world.runFor(15 * SECOND);
        writeDuring(leader.promote(0, cluster.member(spare.id)));

        cluster.checkConverged();
    }

    @Test
    void aWitnessServesNoReadsAndNoSnapshotsAndRefusesTheLeadership() {
        form(1, 3);
        second.state(0).damage();
        write(1);
        List<String> outcomes = new ArrayList<>();

        second.barrier(0, () -> outcomes.add("ready"), _ -> outcomes.add("failed"));
        CompletableFuture<Void> transfer = leader.transfer(0, cluster.member(second.id));
        cluster.world.runFor(4 * SECOND);

        assertThat(outcomes).containsExactly("failed");
        assertThat(transfer).isCompletedExceptionally();
        assertThat(second.group(0).stalenessMs()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(second.group(0)::openSnapshot).hasMessageContaining("sends no snapshot");
        assertThatThrownBy(second.group(0)::checkpoint).hasMessageContaining("sends no snapshot");
    }

    @Test
    void aRestartAppliesAllEntriesThatTheWitnessHasStored() {
        form(1, 3);
        write(SNAPSHOT_EVERY + 10);
        second.state(0).damage();
        third.kill();
        assertThat(write(6 * SNAPSHOT_EVERY)).isEqualTo(6 * SNAPSHOT_EVERY);

        leader.kill();
        second.kill();
        second.start();
        third.start();
        cluster.world.runFor(15 * SECOND);

        cluster.checkConverged();
    }

    @Test
    void aWitnessAtItsLimitStoresNoMoreButStillVotes() {
        form(1, 3);
        second.state(0).damage();
        int entryBytes = 8 << 10;
        long entriesMax = cluster.logTargetBytes / entryBytes;
        for (int i = 0; i < 4 * entriesMax; i++) {
            cluster.submit(0, entryBytes);
            cluster.world.runFor(SECOND / 5);
        }
        assertThat(cluster.acknowledgedCount()).isEqualTo(4 * entriesMax);
        assertThat(second.group(0).status().lastIndex()).isBetween(entriesMax, entriesMax + 10);
        int term = leader.group(0).status().term();

        leader.kill();
        cluster.world.runFor(5 * SECOND);

        assertThat(third.group(0).status().term()).isGreaterThan(term);
    }

    @Test
    void witnessesAloneHoldNoElections() {
        form(1, 3);
        cluster.nodes().forEach(node -> node.state(0).damage());
        int term = leader.group(0).status().term();

        write(1);
        cluster.world.runFor(30 * SECOND);

        for (SimNode node : cluster.nodes()) {
            assertThat(node.group(0).status().term()).isEqualTo(term);
            assertThat(node.group(0).leads()).isFalse();
        }
    }

    /** Any state but one may fail, among the other faults. A restart repairs a state. */
    @ParameterizedTest
    @MethodSource("seeds")
    void writesResumeAfterOverlappingFaults(int seed) {
        cluster = new SimCluster(seed, 3 + seed % 3, 1, 10_000, directory);
        SimOverlappingFaults faults = new SimOverlappingFaults(cluster, seed % 2 == 0);
        cluster.startAll();
        List<SimNode> all = cluster.nodes();
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 3; i++) {
                cluster.world.anyOf(all.subList(1, all.size())).state(0).damage();
                faults.strike(cluster.world.anyOf(all));
                write(5);
                all.forEach(node -> cluster.read(0, node));
            }

            faults.repairOnly(all.subList(0, all.size() / 2 + 1));

            List<Integer> before = cluster.acknowledgedPerGroup();
            for (int second = 0; second < 60 && before.equals(cluster.acknowledgedPerGroup()); second++) {
                write(1);
            }
            cluster.checkProgress(before);
        }
        all.forEach(SimNode::kill);
        faults.repairOnly(all);
        cluster.world.runFor(30 * SECOND);
        cluster.checkConverged();
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("engine.sim.seeds", 12));
    }

    private void writeDuring(CompletableFuture<Void> change) {
        assertThat(write(10)).isEqualTo(10);
        assertThat(change).isCompleted();
    }

    private void form(int seed, int voters) {
        cluster = new SimCluster(seed, voters, 1, SNAPSHOT_EVERY, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        List<SimNode> followers = cluster.world.shuffled(
                cluster.nodes().stream().filter(node -> node != leader).toList());
        second = followers.get(0);
        third = followers.get(1);
    }

    /** Submits commands, and returns how many of them were acknowledged. */
    private int write(int commands) {
        int before = cluster.acknowledgedCount();
        for (int i = 0; i < commands; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 20);
        }
        cluster.world.runFor(SECOND);
        return cluster.acknowledgedCount() - before;
    }
}
