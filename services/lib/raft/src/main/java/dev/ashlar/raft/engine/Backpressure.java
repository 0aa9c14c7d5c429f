package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Optional;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;

import dev.ashlar.raft.wire.Entry;

/**
 * Slows a leader down while a follower's {@link Applier} is full, without making the leader repeat entries.
 *
 * <ol>
 *   <li>The follower keeps the entries of one request in memory, and responds with a {@link KeepAlive}. It also
 *       responds to the leader's probes with keep-alives, since any other response would prove a loss to
 *       {@link AppendFlow}.
 *   <li>When a probe arrives and the backlog has room, MicroRaft handles the kept entries in place of the probe, with
 *       the sequence number of their original request.
 * </ol>
 *
 * <p>To the leader, such a follower looks like one with a slow disk. Engine thread only.
 */
final class Backpressure {
    /**
     * Limit for the waiting entries of all groups, in equal shares. The leader must send a larger request once more.
     */
    private static final long WAITING_BYTES_MAX = 32 << 20;

    private final Engine engine;
    private final RaftReplica group;

    /** The request that waits for room in the backlog. It has no entries if they exceeded the group's share. */
    private Optional<AppendEntriesRequest> waiting = Optional.empty();

    Backpressure(Engine engine, RaftReplica group) {
        this.engine = engine;
        this.group = group;
    }

    /**
     * Returns what MicroRaft handles in place of a request.
     *
     * @param isFull whether the backlog is full, and the request comes from the known leader
     */
    AppendEntriesRequest admit(AppendEntriesRequest request, boolean isFull) {
        Optional<AppendEntriesRequest> probed = waiting.filter(earlier -> isProbe(request, earlier));
        waiting = Optional.empty();
        if (!isFull) {
            return probed.filter(earlier -> !earlier.getLogEntries().isEmpty())
                    .map(earlier -> PartOfRequest.of(
                            group.node(), request, earlier.getLogEntries(), earlier.getFlowControlSequenceNumber()))
                    .orElse(request);
        }
        if (probed.isPresent()) {
            waiting = probed;
        } else if (!request.getLogEntries().isEmpty()
                && PartOfRequest.storedEntriesOnly(group.node(), request)
                        .getLogEntries()
                        .isEmpty()) {
            waiting = Optional.of(
                    fits(request.getLogEntries()) ? request : PartOfRequest.of(group.node(), request, List.of(), 0));
        }
        return waiting.isPresent() ? PartOfRequest.keepAlive(group.node(), request) : request;
    }

    /**
     * Whether a request is the leader's probe for an earlier one. Term and previous index identify the entries, since a
     * leader only appends to its log during its term.
     */
    private static boolean isProbe(AppendEntriesRequest request, AppendEntriesRequest earlier) {
        return request.getLogEntries().isEmpty()
                && request.getTerm() == earlier.getTerm()
                && request.getPreviousLogIndex() == earlier.getPreviousLogIndex();
    }

    private boolean fits(List<LogEntry> entries) {
        long bytes = entries.stream()
                .mapToLong(entry -> ((Entry) entry).payloadBytes())
                .sum();
        return bytes <= WAITING_BYTES_MAX / Math.max(1, engine.groups().size());
    }
}
