package dev.ashlar.raft.engine;

import java.util.Optional;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.Alarms;

import static org.assertj.core.api.Assertions.assertThat;

/** A leader whose disk is much slower than those of its followers hands over once. No other slowness moves a leader. */
class SlowDiskTest extends SimClusterTest {
    private static final long MS = 1_000_000;

    private SimNode leader;
    private int term;

    @BeforeEach
    void start() {
        cluster = new SimCluster(23, 3, 1, 1_000, directory);
        cluster.startAll();
        writeFor(8);
        leader = cluster.leader(0).orElseThrow();
        term = leader.group(0).status().term();
    }

    @ParameterizedTest
    @CsvSource({"300, 5", "700, 5", "1200, 7"})
    void aSlowLeaderHandsOverOnceAndKeepsItsAlarm(long syncMs, int withinSeconds) {
        leader.syncDelayNanos = syncMs * MS;

        writeFor(withinSeconds);
        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(leader);

        writeFor(70);
        assertThat(elections()).isOne();
        assertThat(alarm(leader)).contains(Alarms.DISK_DEGRADED);

        leader.syncDelayNanos = 0;
        writeFor(9);
        assertThat(alarm(leader)).isEmpty();
        cluster.world.runFor(SECOND);
        cluster.checkConverged();
    }

    @ParameterizedTest
    @CsvSource({"700, 700, 700", "700, 300, 300", "700, 700, 0", "0, 700, 700", "100, 0, 0", "2500, 2500, 2500"})
    void theLeaderStaysWithoutAMuchFasterMajority(long ownMs, long firstMs, long secondMs) {
        cluster.nodes().forEach(node -> node.syncDelayNanos = secondMs * MS);
        cluster.follower(0).syncDelayNanos = firstMs * MS;
        leader.syncDelayNanos = ownMs * MS;

        writeFor(40);
        idleFor(40);

        assertThat(elections()).isZero();
    }

    @Test
    void shortBurstsOfSlowSyncsChangeNothing() {
        for (int burst = 0; burst < 5; burst++) {
            leader.syncDelayNanos = 400 * MS;
            writeFor(2);
            leader.syncDelayNanos = 0;
            writeFor(2);
            assertThat(alarm(leader)).isEmpty();
        }

        assertThat(elections()).isZero();
    }

    @Test
    void aLeadershipThatIsMovedBackStaysForAMinute() {
        leader.syncDelayNanos = 300 * MS;
        writeFor(8);

        var unused = cluster.leader(0).orElseThrow().group(0).transferLeadership(cluster.member(leader.id));
        writeFor(45);
        assertThat(cluster.leader(0)).contains(leader);

        writeFor(25);
        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(leader);
    }

    @ParameterizedTest
    @CsvSource({"700, disk_degraded", "1200, disk_degraded", "2000, disk_slow", "40000, disk_slow"})
    void anIdleProcessFindsItsSickDiskAndItsRecovery(long syncMs, String alarm) {
        leader.syncDelayNanos = syncMs * MS;

        idleFor(12);
        for (int second = 0; second < 30; second++) {
            assertThat(alarm(leader)).as("%d s later", second).contains(alarm);
            idleFor(1);
        }
        assertThat(elections()).isOne();

        leader.syncDelayNanos = 0;
        idleFor(15);
        assertThat(alarm(leader)).isEmpty();
    }

    @Test
    void probesLeaveTheLogUnchanged() {
        idleFor(10);
        long position = leader.engine().log().position();
        long syncs = leader.engine().syncNumber();

        idleFor(20);

        assertThat(leader.engine().syncNumber() - syncs).isBetween(4L, 8L);
        assertThat(leader.engine().log().position()).isEqualTo(position);
        cluster.nodes().forEach(SimNode::kill);
        cluster.startAll();
        idleFor(10);
        cluster.checkConverged();
    }

    private int elections() {
        return cluster.leader(0).orElseThrow().group(0).status().term() - term;
    }

    private Optional<String> alarm(SimNode node) {
        return node.engine().pulse(cluster.timing.electionTimeoutNanos()).speedAlarm();
    }

    private void writeFor(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 10);
        }
    }

    /** Probes the disks as the housekeeping of {@link MicroRaftHost} does. */
    private void idleFor(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            cluster.nodes().forEach(node -> node.engine().post(node.engine()::probeDisk));
            cluster.world.runFor(SECOND / 2);
        }
    }
}
