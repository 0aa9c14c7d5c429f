package dev.ashlar.raft.wire;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;

/**
 * A leader's request that a voter renew its vote promise, or the response. Unlike an append request, it waits neither
 * for the entries in flight nor for a sync. The {@link Envelope} has the times. It is not part of MicroRaft.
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
