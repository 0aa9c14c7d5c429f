package dev.ashlar.raft.engine;

import java.util.List;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;

import dev.ashlar.raft.wire.Entry;

/** Reduces a leader's append request to some of its entries. */
final class PartOfRequest {
    private PartOfRequest() {}

    /**
     * Returns the request with only the entries that are already stored, and entries without a payload, which fit on a
     * full disk: the entry that begins a term has none. The response tells the leader that this follower is alive,
     * without asking for the next entries at once.
     */
    static AppendEntriesRequest storedEntriesOnly(RaftNodeImpl raft, AppendEntriesRequest request) {
        long last = raft.state().log().lastLogOrSnapshotIndex();
        List<LogEntry> stored = request.getLogEntries().stream()
                .takeWhile(entry -> entry.getIndex() <= last || ((Entry) entry).payloadBytes() == 0)
                .toList();
        return of(raft, request, stored, 0);
    }

    /** The request without entries and indexes, to which MicroRaft responds with a {@link KeepAlive}. */
    static AppendEntriesRequest keepAlive(RaftNodeImpl raft, AppendEntriesRequest request) {
        return raft.getModelFactory()
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setLogEntries(List.of())
                .build();
    }

    /** The request with a prefix of its entries, and with the sequence number that the response is to repeat. */
    static AppendEntriesRequest of(
            RaftNodeImpl raft, AppendEntriesRequest request, List<LogEntry> entries, long sequence) {
        return raft.getModelFactory()
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogIndex(request.getPreviousLogIndex())
                .setPreviousLogTerm(request.getPreviousLogTerm())
                .setCommitIndex(request.getCommitIndex())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(sequence)
                .setLogEntries(entries)
                .build();
    }
}
