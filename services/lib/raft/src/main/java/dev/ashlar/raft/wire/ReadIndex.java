package dev.ashlar.raft.wire;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;

/**
 * Messages by which a follower learns the read index: the index that its state must have reached before it may answer a
 * linearizable read (S2). They are not part of MicroRaft.
 */
public sealed interface ReadIndex extends RaftMessage {
    RaftEndpoint sender();

    int term();

    @Override
    default RaftEndpoint getSender() {
        return sender();
    }

    @Override
    default int getTerm() {
        return term();
    }

    /**
     * Question of a follower to the leader.
     *
     * @param askedNanos time of the question on the follower's clock, which the answer repeats
     */
    record Question(Integer group, RaftEndpoint sender, int term, long askedNanos) implements ReadIndex {
        @Override
        public Object getGroupId() {
            return group;
        }
    }

    /**
     * Answer of the leader.
     *
     * @param index the highest committed index, whose entry is of {@code term}; 0 when the sender cannot show that it
     *     leads
     */
    record Answer(Integer group, RaftEndpoint sender, int term, long askedNanos, long index) implements ReadIndex {
        @Override
        public Object getGroupId() {
            return group;
        }
    }
}
