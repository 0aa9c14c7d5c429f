package dev.ashlar.raft.engine;

import io.microraft.impl.RaftNodeImpl;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CommitUpToTest extends SimScenarioTest {
    @Test
    void aReadIndexCommitsOnlyAnEntryOfItsOwnTerm() {
        start(3);
        RaftNodeImpl follower = b.group(0).node();
        long next = follower.state().commitIndex() + 1;
        cluster.submit(0);
        until(() -> follower.state().log().lastLogOrSnapshotIndex() == next);

        new CommitUpTo(follower, next, term(b) + 1).run();
        assertThat(follower.state().commitIndex()).isEqualTo(next - 1);

        new CommitUpTo(follower, next, term(b)).run();
        assertThat(follower.state().commitIndex()).isEqualTo(next);
    }
}
