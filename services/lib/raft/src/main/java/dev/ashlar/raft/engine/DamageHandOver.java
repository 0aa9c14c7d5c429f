package dev.ashlar.raft.engine;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.microraft.RaftEndpoint;
import io.microraft.impl.state.RaftState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;

/**
 * Transfers the leadership away from a replica with a damaged state or log.
 *
 * <ol>
 *   <li>The other voters are tried in turn, longest log first, since they may be damaged too.
 *   <li>When no voter has taken over, a {@link Witness} steps down. Any other leader keeps serving the data that it can
 *       read, and tries again later: each attempt may pause the writes.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class DamageHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(DamageHandOver.class);

    /** Pause between two rounds through the voters, in election timeouts. */
    private static final int PAUSE_TIMEOUTS = 4;

    private final RaftReplica group;
    private final Timing timing;
    private final Set<RaftEndpoint> tried = new HashSet<>();

    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);
    private long triedNanos;
    private int witnessTerm;

    DamageHandOver(RaftReplica group, Timing timing) {
        this.group = group;
        this.timing = timing;
    }

    /** Called with each heartbeat of a damaged replica. */
    void check(long nowNanos) {
        if (!group.leads() || !transfer.isDone() || group.leadership().isTransferring()) {
            return;
        }
        RaftState raft = group.node().state();
        if (group.witness().isPresent() && witnessTerm != raft.term()) {
            witnessTerm = raft.term();
            tried.clear();
        }
        Optional<RaftEndpoint> next = raft.remoteVotingMembers().stream()
                .filter(voter -> !tried.contains(voter))
                .max(Comparator.comparingLong(
                        voter -> raft.leaderState().getFollowerState(voter).matchIndex()));
        if (next.isPresent()) {
            transferTo(next.get(), nowNanos);
        } else if (group.witness().isPresent()) {
            group.node().toFollower(raft.term());
        } else if (nowNanos - triedNanos >= PAUSE_TIMEOUTS * timing.electionTimeoutNanos()) {
            tried.clear();
        }
    }

    private void transferTo(RaftEndpoint target, long nowNanos) {
        Member successor = Endpoint.memberOf(target);
        LOG.warn("group {}: {} is damaged; transferring the leadership to {}", group.id(), group.local(), successor);
        tried.add(target);
        triedNanos = nowNanos;
        transfer = new CompletableFuture<>();
        group.leadership().transfer(successor, nowNanos, transfer);
    }
}
