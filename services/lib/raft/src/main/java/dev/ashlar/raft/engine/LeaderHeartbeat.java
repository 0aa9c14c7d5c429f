package dev.ashlar.raft.engine;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.task.RaftNodeStatusAwareTask;

/**
 * Heartbeat of a leader to its followers. MicroRaft's own task would also check the quorum, but counts responses of
 * learners and uses a fixed timeout; {@link Leadership#checkQuorum} does that instead.
 */
final class LeaderHeartbeat extends RaftNodeStatusAwareTask {
    LeaderHeartbeat(RaftNodeImpl node) {
        super(node);
    }

    @Override
    protected void doRun() {
        node.broadcastAppendEntriesRequest();
    }
}
