package dev.ashlar.raft.engine;

import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.task.RaftNodeStatusAwareTask;
import io.microraft.model.log.LogEntry;

/**
 * Applies a follower's log up to an index that its leader has committed. The next append request would have the same
 * effect, but the leader may still be waiting for the response to its previous request.
 *
 * <p>Does nothing when the log lacks the entry. An entry with the same index and term shows that the logs match up to
 * it (Raft §5.3).
 */
final class CommitUpTo extends RaftNodeStatusAwareTask {
    private final long index;
    private final int term;

    /** @param term the term of the entry at {@code index} in the leader's log */
    CommitUpTo(RaftNodeImpl node, long index, int term) {
        super(node);
        this.index = index;
        this.term = term;
    }

    @Override
    protected void doRun() {
        if (state.role() != RaftRole.FOLLOWER || index <= state.commitIndex()) {
            return;
        }
        LogEntry entry = state.log().getLogEntry(index);
        if (entry != null && entry.getTerm() == term) {
            state.commitIndex(index);
            node.applyLogEntries();
            node.tryRunScheduledQueries();
        }
    }
}
