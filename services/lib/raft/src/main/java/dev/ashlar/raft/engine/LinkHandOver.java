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
 * Transfers the leadership away from a leader whose links to all other voters are {@linkplain AppendFlow#congestedNanos
 * congested}, since its own link is then the likely cause. If all links are slow, the next leader is no better, so a
 * replica hands over at most once in {@link #COOLDOWN_NANOS}.
 *
 * <p>Engine thread only.
 */
final class LinkHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(LinkHandOver.class);
    private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long COOLDOWN_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Engine engine;
    private final RaftReplica group;
    private final AppendFlow flow;
    private long nextNanos = Long.MIN_VALUE;
    private boolean congested;

    LinkHandOver(Engine engine, RaftReplica group, AppendFlow flow) {
        this.engine = engine;
        this.group = group;
        this.flow = flow;
    }

    /**
     * Raises the alarm about a slow link if the leadership was lost during congestion: heartbeats queue behind entries,
     * so congestion can cause an election. The alarm keeps leaderships from being moved back to this node.
     */
    void leadershipLost() {
        if (congested) {
            engine.raiseLinkAlarm();
        }
        congested = false;
    }

    /** Forgets the congestion: a leadership that ends by a transfer is no sign of a slow link. */
    void transferEnded() {
        congested = false;
    }

    /** Called with each heartbeat of a leader whose disk is healthy. */
    void check() {
        RaftState raft = group.node().state();
        long now = engine.now();
        long congestedNanos = raft.remoteVotingMembers().size() < raft.leaderElectionQuorumSize()
                ? 0
                : raft.remoteVotingMembers().stream()
                        .mapToLong(
                                voter -> flow.congestedNanos(raft.leaderState().getFollowerState(voter), now))
                        .min()
                        .orElseThrow();
        congested = congestedNanos > 0;
        if (congestedNanos < AFTER_NANOS) {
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
