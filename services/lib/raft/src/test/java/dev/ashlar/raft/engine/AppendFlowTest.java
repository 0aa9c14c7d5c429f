package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Replication to a follower behind a slow or lossy link. */
class AppendFlowTest extends SimScenarioTest {

    private static final int VALUE_BYTES = 100_000;

    @Test
    void eachEntryCrossesASlowLinkOnceAndTheFollowerKeepsItsLeader() {
        startWithLargeLog();
        cluster.world.rule(a.id, b.id, SimWorld.Rule.slow(2_000_000, SECOND / 50));

        writeTwelveMegabytes();
        // The link needs six seconds.
        for (int i = 0; i < 70; i++) {
            cluster.world.runFor(SECOND / 10);
            assertThat(b.group(0).elections().followsLeader()).isTrue();
        }

        assertThat(cluster.acknowledgedCount()).isEqualTo(120);
        cluster.checkConverged();
        assertThat(cluster.world.sentBytes(a.id, b.id)).isLessThan(125 * VALUE_BYTES);
    }

    @Test
    void aSlowDiskGetsLargeRequests() {
        startWithLargeLog();
        b.syncDelayNanos = SECOND;

        writeTwelveMegabytes();
        cluster.world.runFor(5 * SECOND);

        cluster.checkConverged();
    }

    @Test
    void lostEntriesAreSentAgain() {
        start(3);
        c.kill();
        cluster.world.rule(a.id, b.id, SimWorld.Rule.CUT);
        cluster.submit(0);
        cluster.world.runFor(SECOND / 10);

        cluster.world.heal();
        cluster.world.runFor(SECOND / 3);

        assertThat(cluster.acknowledgedCount()).isOne();
    }

    @Test
    void aBusyFollowerGetsEachEntryOnce() {
        startWithBusyFollower();
        long before = cluster.world.sentBytes(a.id, b.id);

        writeTwelveMegabytes();
        cluster.world.runFor(5 * SECOND);
        assertThat(b.group(0).elections().followsLeader()).isTrue();
        b.applyThread().hangs(false);
        cluster.world.runFor(3 * SECOND);

        cluster.checkConverged();
        assertThat(cluster.world.sentBytes(a.id, b.id) - before).isLessThan(121 * VALUE_BYTES);
    }

    @Test
    void aBusyFollowerDropsTheEntriesOfAFormerLeader() {
        startWithBusyFollower();
        cluster.world.rule(a.id, c.id, SimWorld.Rule.CUT);
        cluster.submit(0);
        cluster.world.runFor(SECOND / 3);
        long lastIndex = b.status(0).lastIndex();
        assertThat(a.status(0).lastIndex()).isGreaterThan(lastIndex);

        a.kill();
        cluster.world.heal();
        cluster.world.runFor(5 * SECOND);
        b.applyThread().hangs(false);
        a.start();

        assertWrites(5);
        cluster.world.runFor(3 * SECOND);
        cluster.checkConverged();
    }

    /** Afterwards the backlog of {@code b} is full. */
    private void startWithBusyFollower() {
        startWithLargeLog();
        cluster.heavyEvery = 1;
        b.applyThread().hangs(true);
        cluster.submit(0);
        cluster.world.runFor(SECOND / 4);
        cluster.heavyEvery = 0;
        for (int i = 0; i < Applier.FULL_ENTRIES; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(SECOND);
        assertThat(b.group(0).applier().isFull()).isTrue();
    }

    private void startWithLargeLog() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.segmentBytes = 8 << 20;
        cluster.logTargetBytes = 64 << 20;
        begin();
    }

    private void writeTwelveMegabytes() {
        for (int i = 0; i < 120; i++) {
            cluster.submit(0, VALUE_BYTES);
            cluster.world.runFor(SECOND / 200);
        }
    }
}
