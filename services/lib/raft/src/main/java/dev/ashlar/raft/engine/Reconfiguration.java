package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;

/**
 * Runs the leadership transfers and membership changes that callers request, one at a time. A change that is already
 * committed succeeds at once, so a caller that does not know the outcome may repeat it.
 *
 * <p>May be called from any thread. The future completes on the engine thread, or fails there with an
 * {@link IllegalStateException} that gives the reason.
 */
final class Reconfiguration {
    private final Engine engine;
    private final RaftReplica group;
    private final Leadership leadership;

    Reconfiguration(Engine engine, RaftReplica group, Leadership leadership) {
        this.engine = engine;
        this.group = group;
        this.leadership = leadership;
    }

    /** Transfers the leadership, like {@link Leadership#transfer}. */
    CompletableFuture<Void> transferLeadership(Member target) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        engine.post(() -> {
            engine.touch(group);
            if (group.isStopped() || !group.leads()) {
                done.completeExceptionally(
                        new IllegalStateException(group.local() + " is not the leader of group " + group.id()));
            } else {
                leadership.transfer(target, engine.now(), done);
            }
        });
        return done;
    }

    /** Adds, promotes or removes a member. */
    CompletableFuture<Void> change(Member member, MembershipChangeMode mode) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        engine.post(() -> {
            engine.touch(group);
            if (group.isStopped()) {
                done.completeExceptionally(new IllegalStateException("the replica has stopped"));
            } else if (leadership.isTransferring()) {
                // MicroRaft retries a transfer, and the retry would fail if the target were no longer a member.
                done.completeExceptionally(new IllegalStateException(
                        group.local() + " is transferring the leadership; retry, or ask the next leader"));
            } else {
                start(group.node(), member, mode, done);
            }
        });
        return done;
    }

    private static void start(
            RaftNodeImpl node, Member member, MembershipChangeMode mode, CompletableFuture<Void> done) {
        Endpoint endpoint = new Endpoint(member);
        if (mode == MembershipChangeMode.REMOVE_MEMBER
                && endpoint.equals(node.getLocalEndpoint())
                && node.state().role() == RaftRole.LEADER) {
            // A leader never removes itself, so it is always one of the voters that confirm a read (S2). MicroRaft's
            // own reads would still count a removed leader among those voters.
            done.completeExceptionally(
                    new IllegalStateException(member + " is the leader: transfer the leadership before removing it"));
        } else if (isCommitted(node, endpoint, mode)) {
            done.complete(null);
        } else {
            node.changeMembership(endpoint, mode, node.getCommittedMembers().getLogIndex())
                    .whenComplete((members, error) -> Futures.complete(done, error));
        }
    }

    private static boolean isCommitted(RaftNodeImpl node, Endpoint endpoint, MembershipChangeMode mode) {
        var members = node.getCommittedMembers();
        return switch (mode) {
            case ADD_LEARNER -> members.getMembers().contains(endpoint);
            case ADD_OR_PROMOTE_TO_FOLLOWER -> members.getVotingMembers().contains(endpoint);
            case REMOVE_MEMBER -> !members.getMembers().contains(endpoint);
        };
    }
}
