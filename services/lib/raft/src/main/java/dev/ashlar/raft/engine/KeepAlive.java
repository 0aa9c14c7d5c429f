package dev.ashlar.raft.engine;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;

/**
 * Keep-alive response of a follower whose disk is slow, or whose backlog is full ({@link Backpressure}).
 *
 * <p>The response that confirms entries waits for the disk. Without a keep-alive, a leader would take two slow disks
 * for two dead voters and step down. The keep-alive confirms no entry and does not ask for further ones.
 */
final class KeepAlive {
    private KeepAlive() {}

    static boolean is(RaftMessage message) {
        return message instanceof AppendEntriesSuccessResponse response
                && response.getLastLogIndex() == 0
                && response.getFlowControlSequenceNumber() == 0;
    }

    static AppendEntriesSuccessResponse of(RaftNodeImpl raft, AppendEntriesSuccessResponse answer) {
        return raft.getModelFactory()
                .createAppendEntriesSuccessResponseBuilder()
                .setGroupId(answer.getGroupId())
                .setSender(answer.getSender())
                .setTerm(answer.getTerm())
                .setLastLogIndex(0)
                .setQuerySequenceNumber(answer.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(0)
                .build();
    }
}
