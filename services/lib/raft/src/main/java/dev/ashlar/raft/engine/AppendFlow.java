package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;

import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Entry;

/**
 * Flow control of a leader's append requests. MicroRaft repeats a request after one or two heartbeat periods without a
 * response, and the copies would fill a slow link.
 *
 * <ol>
 *   <li>While entries are in flight, a repeated request leaves without them, as a probe. Frames arrive in order, so a
 *       response to a probe shows that the entries or their acknowledgement were lost. Only then are they sent again.
 *   <li>A request is limited to the bytes that the follower can acknowledge in half an election timeout, at its last
 *       measured speed, since heartbeats queue behind the request. A {@link KeepAlive} shows that the follower's disk
 *       is slow, and not the link, and so lifts that limit.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class AppendFlow {
    /** The smallest limit for the entries of a request. */
    private static final long LIMIT_BYTES_MIN = 512 << 10;

    /**
     * Size from which a request can show congestion. Such a request is slow if it takes at least {@link #SLOW_NANOS},
     * and at least {@link #SLOW_NANOS_PER_BYTE} for each byte, which is 4 MB/s.
     */
    private static final long LARGE_BYTES = 128 << 10;

    private static final long SLOW_NANOS = 250_000_000;
    private static final long SLOW_NANOS_PER_BYTE = 250;

    private final Timing timing;
    /** The window of each follower. MicroRaft creates a new {@link FollowerState} for each member and term. */
    private final Map<FollowerState, Window> windows = new WeakHashMap<>();

    private static final class Window {
        private long limitBytes = LIMIT_BYTES_MIN;
        /** Sequence number of the request whose entries are in flight; 0 for none. */
        private long sequence;

        private long previousIndex;
        private long sentBytes;
        private long sentNanos;
        private boolean awaitsDisk;
        /**
         * Total duration of the recent slow requests, minus half of the gaps between them. The next field is the end of
         * the last slow request.
         */
        private long slowNanos;

        private long slowUntilNanos;

        private void acknowledged(long nowNanos) {
            if (sentBytes < LARGE_BYTES) {
                return;
            }
            long took = nowNanos - sentNanos;
            if (awaitsDisk || took < sentBytes * SLOW_NANOS_PER_BYTE) {
                slowNanos = 0;
            } else if (took >= SLOW_NANOS) {
                long before = slowNanos == 0 ? 0 : Math.max(0, slowNanos - (sentNanos - slowUntilNanos) / 2);
                // One pause of a process must not count as congestion.
                slowNanos = before + Math.min(took, 5 * SLOW_NANOS);
                slowUntilNanos = nowNanos;
            }
        }
    }

    AppendFlow(Timing timing) {
        this.timing = timing;
    }

    /** Returns the part of a request that may be sent now. */
    AppendEntriesRequest admit(RaftNodeImpl node, RaftEndpoint target, AppendEntriesRequest request, long nowNanos) {
        List<LogEntry> entries = request.getLogEntries();
        if (entries.isEmpty()) {
            return request;
        }
        long sequence = request.getFlowControlSequenceNumber();
        Window window = windows.computeIfAbsent(node.state().leaderState().getFollowerState(target), _ -> new Window());
        if (window.sequence != 0 && window.previousIndex == request.getPreviousLogIndex()) {
            return PartOfRequest.of(node, request, List.of(), sequence);
        }
        int count = 0;
        long bytes = 0;
        while (count < entries.size() && bytes < window.limitBytes) {
            bytes += ((Entry) entries.get(count++)).payloadBytes();
        }
        window.awaitsDisk = false;
        window.sequence = sequence;
        window.previousIndex = request.getPreviousLogIndex();
        window.sentBytes = bytes;
        window.sentNanos = nowNanos;
        return count == entries.size() ? request : PartOfRequest.of(node, request, entries.subList(0, count), sequence);
    }

    /**
     * Records a response of the present term, before MicroRaft handles it.
     *
     * @return whether the entries in flight were lost, so that the caller should send the next request
     */
    boolean responded(RaftNodeImpl node, RaftMessage response, long sequence, long nowNanos) {
        LeaderState leader = node.state().leaderState();
        FollowerState follower = leader == null ? null : leader.getFollowerStateOrNull(response.getSender());
        Window window = windows.get(follower);
        if (window == null || window.sequence == 0) {
            return false;
        }
        if (sequence < window.sequence) {
            window.awaitsDisk |= KeepAlive.is(response);
            return false;
        }
        boolean lost = sequence > window.sequence;
        long fitting = window.awaitsDisk
                ? Long.MAX_VALUE
                : window.sentBytes * (timing.electionTimeoutNanos() / 2) / Math.max(1, nowNanos - window.sentNanos);
        window.limitBytes = Math.clamp(lost ? 0 : fitting, LIMIT_BYTES_MIN, Codec.APPEND_BYTES_SOFT_MAX);
        window.sequence = 0;
        if (!lost) {
            window.acknowledged(nowNanos);
        }
        // Without the reset, MicroRaft would wait for the response to the last probe.
        follower.resetRequestBackoff();
        return lost;
    }

    /** For how long large requests have kept the link to a follower busy at a low rate; 0 if they no longer do. */
    long congestedNanos(FollowerState follower, long nowNanos) {
        Window window = windows.get(follower);
        return window != null && nowNanos - window.slowUntilNanos < 2 * timing.electionTimeoutNanos()
                ? window.slowNanos
                : 0;
    }
}
