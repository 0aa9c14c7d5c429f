package dev.ashlar.raft.engine;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Operation;

/**
 * Transfers the leadership away from a leader whose disk hangs, to a voter whose disk responds.
 *
 * <ol>
 *   <li>A leader proposes nothing while a sync runs, but its heartbeats need no disk. Without this class it would stay
 *       leader and accept no writes.
 *   <li>The leader probes the other disks with an entry of its own, which a follower confirms only after its fdatasync.
 *   <li>When enough voters for an election quorum have confirmed the entry, one of them takes over. The transfer does
 *       not need the local disk.
 *   <li>When fewer have confirmed it, no other leader could write either. This replica stays leader, so that reads
 *       continue.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class DiskHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(DiskHandOver.class);
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Leadership leadership;
    private final Set<RaftEndpoint> refused = new HashSet<>();
    private RaftNodeImpl node;
    private long probedHangId;
    private int term;
    private boolean probed;
    /** Index of the probe entry, once it is committed. */
    private long probeIndex;

    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);

    DiskHandOver(Leadership leadership) {
        this.leadership = leadership;
    }

    /** Must be called once, before any other method. */
    void bind(RaftNodeImpl raft) {
        node = raft;
    }

    /**
     * Called with each heartbeat while the disk hangs.
     *
     * @param hangId identifies the sync, or the job of the apply thread, that does not return
     */
    void check(long hangId, long nowNanos) {
        RaftState raft = node.state();
        if (raft.role() != RaftRole.LEADER || !transfer.isDone()) {
            return;
        }
        if (hangId != probedHangId || raft.term() != term) {
            probedHangId = hangId;
            term = raft.term();
            probed = false;
            probeIndex = UNKNOWN;
            refused.clear();
        }
        int needed = raft.leaderElectionQuorumSize();
        if (raft.remoteVotingMembers().size() < needed) {
            return;
        }
        if (!probed) {
            probe();
            return;
        }
        List<RaftEndpoint> confirmed = raft.remoteVotingMembers().stream()
                .filter(voter -> raft.leaderState().getFollowerState(voter).matchIndex() >= probeIndex)
                .toList();
        if (confirmed.size() >= needed) {
            handOver(confirmed, nowNanos);
        }
    }

    private void probe() {
        probed = true;
        long of = probedHangId;
        node.replicate(new Operation.NewTerm()).whenComplete((done, error) -> {
            if (probedHangId == of) {
                probed = error == null;
                probeIndex = error == null ? done.getCommitIndex() : UNKNOWN;
            }
        });
    }

    private void handOver(List<RaftEndpoint> confirmed, long nowNanos) {
        if (refused.containsAll(confirmed)) {
            refused.clear();
        }
        RaftEndpoint target = confirmed.stream()
                .filter(voter -> !refused.contains(voter))
                .findFirst()
                .orElseThrow();
        refused.add(target);
        Member successor = Endpoint.memberOf(target);
        LOG.warn(
                "group {}: the disk of {} hangs; transferring the leadership to {}",
                node.getGroupId(),
                Endpoint.memberOf(node.getLocalEndpoint()),
                successor);
        transfer = new CompletableFuture<>();
        leadership.transfer(successor, nowNanos, transfer);
    }
}
