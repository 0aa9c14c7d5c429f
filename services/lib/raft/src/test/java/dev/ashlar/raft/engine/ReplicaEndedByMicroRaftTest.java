package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;

import static org.assertj.core.api.Assertions.assertThat;

/** MicroRaft ends a replica whose entries cannot be written. The other replicas of the process are not affected. */
class ReplicaEndedByMicroRaftTest extends SimClusterTest {
    @Test
    void reportsTheFaultAndTheOtherReplicasContinue() {
        cluster = new SimCluster(9, 3, 2, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode follower = cluster.follower(0);
        // The simulation allows only a damaged replica to stop.
        follower.state(0).damage();

        follower.group(0)
                .log()
                .truncateLogEntriesFrom(follower.group(0).status().lastIndex());
        cluster.submit(0);
        cluster.submit(1);
        cluster.world.runFor(SECOND);

        assertThat(follower.group(0).fault()).contains("ended");
        assertThat(follower.group(0).status().role()).isEqualTo(GroupStatus.Role.STOPPED);
        assertThat(follower.state(1).applied()).hasSize(1);
    }
}
