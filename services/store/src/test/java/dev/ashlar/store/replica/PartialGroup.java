package dev.ashlar.store.replica;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommittedLog;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.SnapshotFiles;

/** Group of which a test implements only a part; operations that it does not expect throw. */
public interface PartialGroup extends ReplicatedGroup {
    @Override
    default List<MemberProgress> progress() {
        return List.of();
    }

    @Override
    default void submit(Command command) {
        throw new UnsupportedOperationException();
    }

    @Override
    default boolean isLeaderSilent() {
        return false;
    }

    @Override
    default int servingTerm() {
        return 0;
    }

    @Override
    default void readBarrier(int scope, Runnable ready, Consumer<Command.Failure> failed) {
        throw new UnsupportedOperationException();
    }

    @Override
    default long stalenessMs(int scope) {
        return 0;
    }

    @Override
    default CompletableFuture<Void> transferLeadership(Member target) {
        throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<Void> addLearner(Member learner) {
        throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<Void> promote(Member member) {
        throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<Void> remove(Member member) {
        throw new UnsupportedOperationException();
    }

    @Override
    default CommittedLog committedLog() {
        throw new UnsupportedOperationException();
    }

    @Override
    default SnapshotFiles checkpoint() {
        throw new UnsupportedOperationException();
    }

    @Override
    default long snapshotBytes() {
        return 0;
    }

    @Override
    default long leaderChanges() {
        return 0;
    }

    @Override
    default boolean lacksDiskSpace() {
        return false;
    }

    @Override
    default String fault() {
        return "";
    }

    @Override
    default String logDamage() {
        return "";
    }
}
