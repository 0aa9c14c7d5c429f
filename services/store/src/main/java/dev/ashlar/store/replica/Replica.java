package dev.ashlar.store.replica;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.store.kv.KvReader;

/** Replica that runs on this store: its member of the Raft group, its keys, and its clock as a leader. */
public record Replica(int shard, Member local, ReplicatedGroup group, KvReader kv, LeaderClock clock) {
    public Replica(int shard, Member local, ReplicatedGroup group, KvReader kv) {
        this(shard, local, group, kv, new LeaderClock(kv::timeMs));
    }

    /** Time for the stamp of a command, in milliseconds. Valid only for commands submitted while this replica leads. */
    public long nowMs() {
        return clock.nowMs(group.status().term());
    }

    /** Node id of the leader as this replica knows it; empty when it knows none. */
    public String leaderNode() {
        return group.status().leader().map(Member::nodeId).orElse("");
    }

    public boolean leads() {
        return group.status().role() == GroupStatus.Role.LEADER;
    }

    /** Whether the replica serves nothing: it was removed from its group, or cannot apply its entries. */
    public boolean stopped() {
        return group.status().role() == GroupStatus.Role.STOPPED
                || !group.fault().isEmpty();
    }

    /** Whether the replica is a voter by the newest membership that it knows. */
    public boolean votes() {
        return group.status().voters().contains(local);
    }

    /**
     * Whether this replica may answer linearizable reads when {@link ReplicatedGroup#readBarrier} is ready. A learner
     * would mostly wait in vain.
     */
    public boolean mayAnswerReads() {
        return votes() && !stopped() && kv.damage().isEmpty() && isMigrated();
    }

    /** Whether all keys have data format 4. Until then the replica serves no client. */
    public boolean isMigrated() {
        return kv.keyTable().isComplete();
    }

    /**
     * {@link ReplicatedGroup#readBarrier} for a caller without a deadline of its own. The engine does not end a barrier while the
     * disk keeps the state from being written. Exactly one callback runs, on any thread.
     */
    public void readBarrier(int scope, long timeoutMs, Runnable ready, Consumer<Command.Failure> failed) {
        CompletableFuture<Runnable> next = new CompletableFuture<>();
        var unused = next.completeOnTimeout(
                        () -> failed.accept(Command.Failure.NOT_LEADER), timeoutMs, TimeUnit.MILLISECONDS)
                .thenAccept(Runnable::run);
        group.readBarrier(scope, () -> next.complete(ready), failure -> next.complete(() -> failed.accept(failure)));
    }

    /** Number of committed entries that are not applied here yet. */
    public long lagEntries() {
        return group.status().lagEntries();
    }

    /**
     * Best voter to take over the leadership: the one other than this that has most of the log. Empty when this replica
     * does not lead. Takes a voter that refused before only when there is no other.
     */
    public Optional<Member> bestSuccessor(Set<Member> refused) {
        GroupStatus status = group.status();
        Map<Member, Long> matched = status.matchIndexes();
        return status.voters().stream()
                .filter(voter -> !voter.equals(local) && matched.containsKey(voter))
                .max(Comparator.<Member, Boolean>comparing(voter -> !refused.contains(voter))
                        .thenComparing(matched::get));
    }

    /**
     * Reason why this replica is unreliable: its state failed, or its bytes on the disk are wrong. Empty when it is
     * intact.
     */
    public String damage() {
        return Stream.of(group.fault(), group.logDamage(), kv.damage())
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }
}
