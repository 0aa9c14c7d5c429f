package dev.ashlar.raft.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LinkHandOverTest extends SimScenarioTest {
    private int firstTerm;

    @BeforeEach
    void startWithLargeLog() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.segmentBytes = 8 << 20;
        cluster.logTargetBytes = 64 << 20;
        begin();
        firstTerm = term(a);
    }

    @Test
    void aLeaderBehindASlowLinkHandsOverOnce() {
        slowDown(a);

        writeFor(15);

        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(a);
        assertThat(term(b)).isEqualTo(firstTerm + 1);
    }

    @Test
    void shorterRequestsBetweenTheSlowOnesDoNotRestartTheDetection() {
        slowDown(a, 1_000_000);

        for (int i = 0; i < 14; i++) {
            cluster.submit(0, 150_000);
            cluster.world.runFor(SECOND / 4);
            cluster.submit(0, 600_000);
            cluster.world.runFor(3 * SECOND / 4);
        }

        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(a);
    }

    @Test
    void occasionalSlowRequestsDoNotAddUp() {
        slowDown(a);

        for (int i = 0; i < 20; i++) {
            cluster.submit(0, 170_000);
            cluster.world.runFor(2 * SECOND);
        }

        assertThat(term(a)).isEqualTo(firstTerm);
    }

    @Test
    void aLeaderThatCongestionDeposesRaisesTheAlarm() {
        slowDown(a);
        writeFor(1);

        cluster.submit(0, 1_000_000);
        cluster.world.runFor(4 * SECOND);

        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(a);
        assertThat(a.pulse().linkSlow()).isTrue();
        assertThat(b.pulse().linkSlow()).isFalse();
    }

    @Test
    void aFollowerBehindASlowLinkMovesNoLeadership() {
        slowDown(b);

        writeFor(10);

        assertThat(term(a)).isEqualTo(firstTerm);
    }

    @Test
    void theLeadershipComesToRestWhenAllLinksAreSlow() {
        cluster.nodes().forEach(this::slowDown);

        writeFor(45);

        assertThat(term(a)).isBetween(firstTerm + 1, firstTerm + 3);
    }

    private void slowDown(SimNode node) {
        slowDown(node, 400_000);
    }

    private void slowDown(SimNode node, int bytesPerSecond) {
        for (String other : cluster.others(node)) {
            cluster.world.rule(node.id, other, SimWorld.Rule.slow(bytesPerSecond, SECOND / 50));
            cluster.world.rule(other, node.id, SimWorld.Rule.slow(bytesPerSecond, SECOND / 50));
        }
    }

    /** Writes nearly as much as a slow link carries. */
    private void writeFor(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            cluster.submit(0, 170_000);
            cluster.world.runFor(SECOND / 2);
        }
    }
}
