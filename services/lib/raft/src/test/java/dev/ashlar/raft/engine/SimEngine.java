package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.microraft.impl.state.RaftState;
import io.microraft.model.message.RaftMessage;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.PendingSync;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.StoredGroup;
import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.transport.PeerTransport;
import dev.ashlar.raft.wire.Envelope;

/**
 * The engine of a simulated process, of this version or of a {@link SimRelease}. The interface crosses class loaders, so
 * it is public and names no class of the engine.
 */
public interface SimEngine {
    /** A version of the engine. */
    interface Version {
        SimEngine start(Machine machine, Settings settings) throws IOException;
    }

    record Machine(
            Path directory,
            SharedLog log,
            BiConsumer<PendingSync, Consumer<Optional<IOException>>> syncer,
            PeerTransport transport,
            Executor applyThread,
            LongSupplier clock,
            Random random,
            Runnable wake) {}

    record Settings(
            long heartbeatMs,
            long electionMs,
            boolean fastFailover,
            int cacheBytes,
            int snapshotEvery,
            long reserveEntries) {}

    /** A replica, with the internals that the simulation drives or checks. */
    interface Replica {
        ReplicatedGroup group();

        Member local();

        RaftState raft();

        boolean leads();

        boolean isTermDurable();

        /** Whether a leader of the last release could read under its lease now. */
        boolean leaseCovers(int scope);

        /** Makes a leader of the last release renew its lease, as a read does. */
        void renewLease();

        void receive(Envelope envelope, RaftMessage message, PeerPromise ofSender);

        void reachable(String nodeId);

        void unreachable(String nodeId);

        SnapshotFiles openSnapshot() throws IOException;

        CompletableFuture<?> terminate();

        void discardSnapshots();
    }

    Replica create(int group, Member local, List<Member> voters, List<Member> learners, StateMachine state)
            throws IOException;

    Replica restore(int group, StoredGroup found, StateMachine state) throws IOException;

    Replica restoreWitness(int group, StoredGroup found) throws IOException;

    void post(Runnable task);

    void schedule(long delayNanos, Runnable task);

    long turn();

    void housekeep(Map<Integer, StoredGroup> idle);

    void probeDisk();

    PeerPromise promise();

    boolean blocked();

    String fault();
}
