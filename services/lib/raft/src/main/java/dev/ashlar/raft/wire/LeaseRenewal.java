package dev.ashlar.raft.wire;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;

/**
 * A leader's request that a voter confirm its term, or the response. Unlike an append request, it waits neither for the
 * entries in flight nor for a sync. The {@link Envelope} has the stamp and its echo. A leader of 0.7.0 renews its lease
 * with it. It is not part of MicroRaft.
 */
public record LeaseRenewal(Integer group, RaftEndpoint sender, int term, boolean isResponse) implements RaftMessage {
    @Override
    public Object getGroupId() {
        return group;
    }

    @Override
    public RaftEndpoint getSender() {
        return sender;
    }

    @Override
    public int getTerm() {
        return term;
    }
}
