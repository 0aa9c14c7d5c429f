package dev.ashlar.raft.engine;

import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A new leader of four voters, before its first entry is committed. */
class OwnCopyTest extends SimScenarioTest {
    /** Three of four voters reach each other. The new leader reaches one of them. */
    @Test
    void aNewLeaderThatCannotCommitStepsDown() {
        start(4);
        var unused = a.transfer(0, cluster.member(b.id));
        until(() -> b.group(0).leads());
        cluster.world.isolate(b.id, Set.of(a.id, c.id));
        assertWrites(60);
    }

    @Test
    void twoFollowersOfFourVotersDoNotCommitAFirstEntryThatTheLeaderHasNotSynced() {
        start(4);
        SimNode next = b;
        c.kill();
        long committed = a.group(0).node().state().commitIndex();
        var unused = a.transfer(0, cluster.member(next.id));
        for (int step = 0; step < 100_000 && !next.group(0).leads(); step++) {
            cluster.world.runFor(10_000);
        }
        assertThat(next.group(0).leads()).isTrue();
        next.diskHangs();
        cluster.world.runFor(SECOND);
        assertThat(next.group(0).node().state().commitIndex()).isEqualTo(committed);
    }
}
