package dev.ashlar.raft.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.MemberProgress;

import static org.assertj.core.api.Assertions.assertThat;

class ProgressTrackerTest extends SimClusterTest {
    private SimNode leader;
    private SimNode follower;

    @BeforeEach
    void start() {
        cluster = new SimCluster(29, 3, 1, 1_000, directory);
        cluster.clockDrift = 0;
        cluster.startAll();
        cluster.world.runFor(8 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        follower = cluster.follower(0);
    }

    @Test
    void membersOfAnIdleGroupOweNothing() {
        assertThat(leader.group(0).progress())
                .hasSize(3)
                .allMatch(member -> member.confirmed() && member.silentMs() < 250 && member.unstoredMs() == 0);
        assertThat(follower.group(0).progress()).isEmpty();
    }

    @Test
    void aHangingDiskRespondsButLeavesEntriesUnstored() {
        follower.diskHangs();

        writeFor(5);
        assertThat(progress(follower).unstoredMs()).isBetween(4_500L, 5_000L);
        assertThat(progress(follower).silentMs()).isLessThan(1_000);

        writeFor(100);
        assertThat(progress(follower).unstoredMs()).isBetween(60_000L, 62_000L);

        follower.diskAnswers();
        writeFor(3);
        assertThat(progress(follower).unstoredMs()).isZero();
    }

    @Test
    void aFollowerWhoseResponsesAreLostIsSilent() {
        cluster.world.rule(follower.id, leader.id, SimWorld.Rule.CUT);

        cluster.world.runFor(5 * SECOND);

        assertThat(progress(follower).silentMs()).isBetween(4_250L, 5_250L);
    }

    @Test
    void aNewLeaderConfirmsOnlyMembersThatStoreItsEntry() {
        SimNode third = cluster.nodes().stream()
                .filter(node -> node != leader && node != follower)
                .findFirst()
                .orElseThrow();
        third.diskHangs();

        var unused = leader.group(0).transferLeadership(cluster.member(follower.id));
        cluster.world.runFor(2 * SECOND);

        assertThat(leader.group(0).progress()).isEmpty();
        assertThat(progress(leader).confirmed()).isTrue();
        assertThat(progress(third).confirmed()).isFalse();
    }

    private MemberProgress progress(SimNode of) {
        return cluster.leader(0).orElseThrow().group(0).progress().stream()
                .filter(member -> member.replica() == cluster.member(of.id).replicaId())
                .findFirst()
                .orElseThrow();
    }

    private void writeFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND);
        }
    }
}
