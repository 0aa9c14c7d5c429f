package dev.ashlar.raft.engine;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.CommittedLog;
import dev.ashlar.raft.log.SharedLog;

/**
 * Reads the committed entries of a group from the shared log. The limit is Raft's commit index, and not the applied
 * index: a state that came as a snapshot may be ahead of a log that still has the entries of a deposed leader.
 */
final class CommittedEntries implements CommittedLog {
    private final int group;
    private final SharedLog log;
    private volatile long lastIndex;

    CommittedEntries(int group, SharedLog log) {
        this.group = group;
        this.log = log;
    }

    /** Records that the log has only committed entries up to an index. Engine thread only. */
    void advance(long index) {
        lastIndex = Math.max(lastIndex, index);
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public Optional<CommittedEntry> read(long index) throws IOException {
        return index > lastIndex ? Optional.empty() : log.read(group, index);
    }
}
