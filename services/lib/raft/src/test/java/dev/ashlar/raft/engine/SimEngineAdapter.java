package dev.ashlar.raft.engine;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.microraft.impl.state.RaftState;
import io.microraft.model.message.RaftMessage;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.PendingSync;
import dev.ashlar.raft.log.StoredGroup;
import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.Models;

/**
 * {@link SimEngine} on the engine classes of its own class loader. {@link SimRelease} loads it once more, so it may use
 * only members that the last release has too.
 */
public final class SimEngineAdapter implements SimEngine {
    public static final Version VERSION = SimEngineAdapter::new;

    private static final Optional<Method> LEASE_COVERS = ofRelease("leaseCovers");
    private static final Optional<Method> LEASE_VALID = ofRelease("leaseValid");

    final Engine engine;
    private final VotePromise promise;
    private final GroupFactory factory;

    private SimEngineAdapter(Machine machine, Settings settings) throws IOException {
        Timing timing = new Timing(settings.heartbeatMs(), settings.electionMs());
        promise = VotePromise.open(machine.directory(), timing, settings.fastFailover());
        engine = new Engine(
                machine.clock(),
                machine.random(),
                machine.log(),
                new Disk(machine),
                machine.transport(),
                machine.wake());
        factory = new GroupFactory(
                engine,
                timing,
                promise,
                new Codec(new Models()),
                machine.transport(),
                new PayloadCache(settings.cacheBytes()),
                new ApplyThread(machine.applyThread(), false),
                machine.directory().resolve("snapshots"),
                settings.snapshotEvery(),
                new LogReserve(settings.reserveEntries()));
        engine.schedule(promise.inheritedNanos(), promise::forgetInherited);
    }

    /** A method of {@link RaftReplica} that only the last release has. */
    private static Optional<Method> ofRelease(String name) {
        return Stream.of(RaftReplica.class.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findAny();
    }

    @Override
    public Replica create(int group, Member local, List<Member> voters, List<Member> learners, StateMachine state)
            throws IOException {
        return new Running(factory.create(group, local, voters, learners, state));
    }

    @Override
    public Replica restore(int group, StoredGroup found, StateMachine state) throws IOException {
        return new Running(factory.restore(group, found, state));
    }

    @Override
    public Replica restoreWitness(int group, StoredGroup found) throws IOException {
        return new Running(factory.restoreWitness(group, found, "the state cannot be opened"));
    }

    @Override
    public void post(Runnable task) {
        engine.post(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        engine.schedule(delayNanos, task);
    }

    @Override
    public long turn() {
        return engine.turn();
    }

    @Override
    public void housekeep(Map<Integer, StoredGroup> idle) {
        factory.housekeep(idle);
    }

    @Override
    public void probeDisk() {
        engine.probeDisk();
    }

    @Override
    public PeerPromise promise() {
        return promise.stated();
    }

    @Override
    public boolean blocked() {
        return engine.blocked();
    }

    @Override
    public String fault() {
        return engine.fault();
    }

    private record Disk(Machine machine) implements Syncer {
        @Override
        public void start(PendingSync sync, Consumer<Optional<IOException>> done) {
            machine.syncer().accept(sync, done);
        }

        @Override
        public void close() {}
    }

    private final class Running implements Replica {
        private final RaftReplica replica;

        Running(RaftReplica replica) {
            this.replica = replica;
        }

        @Override
        public ReplicatedGroup group() {
            return replica;
        }

        @Override
        public Member local() {
            return replica.local();
        }

        @Override
        public RaftState raft() {
            return replica.node().state();
        }

        @Override
        public boolean leads() {
            return replica.leads();
        }

        @Override
        public boolean isTermDurable() {
            return engine.outbox().durableSync() >= replica.log().termSync();
        }

        @Override
        public boolean leaseCovers(int scope) {
            return callRelease(LEASE_COVERS, scope, engine.clockNanos());
        }

        @Override
        public void renewLease() {
            callRelease(LEASE_VALID, Scope.ALL);
        }

        private boolean callRelease(Optional<Method> method, Object... arguments) {
            try {
                return method.isPresent() && (Boolean) method.get().invoke(replica, arguments);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("the last release has changed", e);
            }
        }

        @Override
        public void receive(Envelope envelope, RaftMessage message, PeerPromise ofSender) {
            replica.receive(envelope, message, ofSender);
        }

        @Override
        public void reachable(String nodeId) {
            replica.reachable(nodeId);
        }

        @Override
        public void unreachable(String nodeId) {
            replica.failover().unreachable(nodeId);
        }

        @Override
        public SnapshotFiles openSnapshot() throws IOException {
            return replica.openSnapshot();
        }

        @Override
        public CompletableFuture<?> terminate() {
            return factory.terminate(replica);
        }

        @Override
        public void discardSnapshots() {
            replica.discardSnapshots();
        }
    }
}
