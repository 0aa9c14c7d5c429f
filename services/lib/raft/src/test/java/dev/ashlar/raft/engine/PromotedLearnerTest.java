package dev.ashlar.raft.engine;

import java.io.IOException;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.log.StoredGroup;

import static org.assertj.core.api.Assertions.assertThat;

/** A crash between the snapshot mark that lists a replica as a voter and the record that makes it one. */
class PromotedLearnerTest extends SimClusterTest {
    @Test
    void startsFromThatMark() throws IOException {
        cluster = new SimCluster(8, 4, 1, 1_000, directory);
        SimNode learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        learner.state(0).flush();
        long index = learner.state(0).durableIndex();
        learner.kill();
        cluster.learner = "";
        try (SharedLog log = learner.openLog()) {
            StoredGroup stored = log.groups().get(0);
            assertThat(stored.voting()).isFalse();
            int term = stored.entries().getLast().term();
            log.writeSnapshot(0, new SnapshotMark(index, term, index, cluster.voters(), cluster.learners()), false);
        }
        learner.start();
        assertThat(learner.group(0)
                        .node()
                        .state()
                        .isVotingMember(learner.group(0).node().getLocalEndpoint()))
                .isTrue();
        cluster.world.runFor(SECOND);
        learner.kill();
        try (SharedLog log = learner.openLog()) {
            assertThat(log.groups().get(0).voting()).isTrue();
        }
    }
}
