package dev.ashlar.raft.engine;

import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.microraft.impl.state.RaftState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;

/**
 * Transfers the leadership away from a leader whose links to all other voters are {@linkplain AppendFlow#isCongested
 * congested}, since its own link is then the likely cause. If all links are slow, the next leader is no better, so a
 * replica hands over at most once in {@link #COOLDOWN_NANOS}.
 *
 * <p>Engine thread only.
 */
final class LinkHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(LinkHandOver.class);
    private static final long COOLDOWN_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Engine engine;
    private final RaftReplica group;
    private final AppendFlow flow;
    private long nextNanos = Long.MIN_VALUE;

    LinkHandOver(Engine engine, RaftReplica group, AppendFlow flow) {
        this.engine = engine;
        this.group = group;
        this.flow = flow;
    }

    /** Called with each heartbeat of a leader whose disk is healthy. */
    void check() {
        RaftState raft = group.node().state();
        long now = engine.now();
        if (raft.remoteVotingMembers().size() < raft.leaderElectionQuorumSize()
                || !raft.remoteVotingMembers().stream()
                        .allMatch(voter -> flow.isCongested(raft.leaderState().getFollowerState(voter), now))) {
            return;
        }
        engine.raiseLinkAlarm();
        if (now < nextNanos) {
            return;
        }
        Member successor = Endpoint.memberOf(
                Collections.max(raft.remoteVotingMembers(), Comparator.comparingLong(voter -> raft.leaderState()
                        .getFollowerState(voter)
                        .matchIndex())));
        LOG.warn(
                "group {}: the link of {} is slow; transferring the leadership to {}",
                group.id(),
                group.local(),
                successor);
        nextNanos = now + COOLDOWN_NANOS;
        CompletableFuture<Void> transfer = new CompletableFuture<>();
        var unused = transfer.exceptionally(_ -> {
            nextNanos = engine.now() + RETRY_NANOS;
            return null;
        });
        group.leadership().transfer(successor, now, transfer);
    }
}
