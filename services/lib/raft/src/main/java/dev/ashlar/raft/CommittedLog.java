package dev.ashlar.raft;

import java.io.IOException;
import java.util.Optional;

/** The committed entries that the log of one replica still has. Any thread. */
public interface CommittedLog {
    /**
     * The highest index that this replica knows to be committed. After a {@linkplain ReplicatedGroup#readBarrier read
     * barrier} on the leader, it includes every write that was acknowledged before the barrier.
     */
    long lastIndex();

    /** Reads an entry from the disk. Empty when the entry has been released, or is above {@link #lastIndex}. */
    Optional<CommittedEntry> read(long index) throws IOException;
}
