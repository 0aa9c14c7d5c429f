package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.Pulse;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.StoredGroup;
import dev.ashlar.raft.transport.PeerHandler;
import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.transport.TcpTransport;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.WireException;

/** {@link RaftHost} with MicroRaft, on real disks, networks and threads. */
public final class MicroRaftHost implements RaftHost, PeerHandler {
    private static final Logger LOG = LoggerFactory.getLogger(MicroRaftHost.class);

    /** Target size of the log, in segments. Beyond it, groups are asked to make their state durable. */
    private static final int LOG_SEGMENTS_TARGET = 8;

    private static final long HOUSEKEEPING_NANOS = 500_000_000;
    private static final long STUCK_CHECK_MS = 1_000;

    private final HostOptions options;
    private final Timing timing;
    private final VotePromise promise;
    private final Codec codec = new Codec(new Models());
    /** Replicas in the log that have not been started. Engine thread only. */
    private final Map<Integer, StoredGroup> stored;

    private final Map<Integer, Long> replicas = new ConcurrentHashMap<>();
    private final Map<Integer, RaftReplica> running = new ConcurrentHashMap<>();
    /** Groups whose replica is stopping, and may still write to the log. Engine thread only. */
    private final Set<Integer> ending = new HashSet<>();

    private final SharedLog log;
    private final Syncer syncer;
    private final ExecutorService applyThread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("ashlar-apply").daemon().factory());
    private final EngineLoop loop = new EngineLoop();
    private final TcpTransport transport;
    private final Engine engine;
    private final GroupFactory factory;

    private MicroRaftHost(Vertx vertx, HostOptions options, SharedLog log, boolean allEntriesHeavy) throws IOException {
        this.options = options;
        this.timing = new Timing(options.heartbeatMs(), options.electionMs());
        this.promise = VotePromise.open(options.dataDir(), timing, options.fastFailover());
        this.log = log;
        this.stored = new HashMap<>(log.groups());
        stored.forEach((group, found) -> replicas.put(group, found.local().replicaId()));
        this.syncer = new SyncThread();
        // The transport calls this handler only for running groups, so not before this constructor has ended.
        this.transport = TcpTransport.start(vertx, options, this);
        this.engine = new Engine(System::nanoTime, new Random(), log, syncer, transport, loop::wake);
        this.factory = new GroupFactory(
                engine,
                timing,
                promise,
                codec,
                transport,
                new PayloadCache(options.cacheBytes()),
                new ApplyThread(applyThread, allEntriesHeavy),
                options.dataDir().resolve("snapshots"),
                Timing.SNAPSHOT_EVERY_ENTRIES,
                options.keepsReserve() ? LogReserve.ON : LogReserve.OFF);
    }

    /**
     * Opens the log in the data directory, binds the peer port and starts the engine. No group runs yet.
     *
     * @throws IOException when the log is corrupt, of a newer format or of another node, or the port is in use; the
     *     message says what to do
     */
    public static MicroRaftHost open(Vertx vertx, HostOptions options) throws IOException {
        return open(vertx, options, false);
    }

    /** Like {@link #open(Vertx, HostOptions)}; tests can have the apply thread apply every entry. */
    public static MicroRaftHost open(Vertx vertx, HostOptions options, boolean allEntriesHeavy) throws IOException {
        Path snapshots = options.dataDir().resolve("snapshots");
        FileTree.delete(snapshots);
        SharedLog log = SharedLog.open(
                options.dataDir().resolve("wal"),
                new LogOptions(
                        options.segmentBytes(), LOG_SEGMENTS_TARGET * options.segmentBytes(), options.minFreeBytes()),
                options.nodeId());
        try {
            MicroRaftHost host = new MicroRaftHost(vertx, options, log, allEntriesHeavy);
            host.loop.start(
                    host.transport.eventLoop(), host.engine::turn, e -> host.engine.fail("a turn failed: " + e, e));
            host.engine.post(host::housekeep);
            host.engine.post(host::expireInheritedPromise);
            return host;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    /** The port on which peers reach this process. */
    public int peerPort() {
        return transport.port();
    }

    private void expireInheritedPromise() {
        engine.schedule(promise.inheritedNanos(), () -> applyThread.execute(promise::forgetInherited));
    }

    private void housekeep() {
        factory.housekeep(stored);
        engine.probeDisk();
        engine.schedule(timing.alignedToHeartbeat(engine.now(), HOUSEKEEPING_NANOS), this::housekeep);
    }

    @Override
    public Set<Integer> storedGroups() {
        return new TreeSet<>(replicas.keySet());
    }

    @Override
    public long storedReplica(int groupId) {
        return replicas.getOrDefault(groupId, 0L);
    }

    @Override
    public ReplicatedGroup start(
            int groupId, Member local, List<Member> voters, List<Member> learners, StateMachine stateMachine)
            throws IOException {
        if (!local.nodeId().equals(options.nodeId())) {
            throw new IllegalArgumentException(local + " is not a replica of this process, " + options.nodeId());
        }
        RaftReplica group = onEngine(() -> {
            if (ending.contains(groupId)) {
                throw new IOException("group " + groupId + ": the previous replica has not stopped yet");
            }
            StoredGroup found = stored.get(groupId);
            if (found != null && !found.local().equals(local)) {
                throw new IOException(
                        "group " + groupId + ": this process has replica " + found.local() + ", not " + local);
            }
            RaftReplica started = found == null
                    ? factory.create(groupId, local, voters, learners, stateMachine)
                    : factory.restore(groupId, found, stateMachine);
            // Removed only after a successful start: otherwise, after a failure, the next attempt would create a
            // replica that has forgotten its votes.
            stored.remove(groupId);
            return started;
        });
        replicas.put(groupId, local.replicaId());
        running.put(groupId, group);
        return group;
    }

    @Override
    public CompletableFuture<Void> seed(int groupId, Member local, long index) throws IOException {
        return onEngine(() -> {
            CompletableFuture<Void> durable = new CompletableFuture<>();
            stored.put(groupId, log.writeSeededGroup(groupId, local, index));
            replicas.put(groupId, local.replicaId());
            engine.afterNextSync(() -> durable.complete(null));
            return durable;
        });
    }

    @Override
    public void startWitness(int groupId, String damage) throws IOException {
        running.put(groupId, onEngine(() -> {
            RaftReplica started = factory.restoreWitness(groupId, stored.get(groupId), damage);
            stored.remove(groupId);
            return started;
        }));
    }

    @Override
    public CompletableFuture<Void> stop(int groupId) {
        return end(groupId, false);
    }

    @Override
    public CompletableFuture<Void> destroy(int groupId) {
        replicas.remove(groupId);
        return end(groupId, true);
    }

    private CompletableFuture<Void> end(int groupId, boolean forget) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        RaftReplica group = running.remove(groupId);
        engine.post(() -> {
            if (group == null) {
                if (forget) {
                    forget(groupId);
                }
                done.complete(null);
                return;
            }
            ending.add(groupId);
            // Posted, not run at once: MicroRaft has written its last term by then, but completes its pending futures
            // only after this callback.
            factory.terminate(group)
                    .whenComplete((ok, error) -> engine.post(() -> {
                        ending.remove(groupId);
                        if (forget) {
                            forget(groupId);
                            done.whenComplete((_, _) -> engine.post(group::discardSnapshots));
                        }
                        group.applier().whenReleased(() -> close(group, done));
                    }));
        });
        return done;
    }

    /**
     * Closes a state on a thread of its own, since closing may write much to the disk and would block the engine and
     * everything else on its thread.
     */
    private static void close(RaftReplica group, CompletableFuture<Void> done) {
        Thread.ofPlatform().daemon().name("close-state-" + group.id()).start(() -> {
            try {
                group.state().close();
                done.complete(null);
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
    }

    private void forget(int groupId) {
        log.removeGroup(groupId);
        stored.remove(groupId);
    }

    @Override
    public void raiseIncarnation(long incarnation) {
        transport.raiseIncarnation(incarnation);
    }

    @Override
    public long logPosition() {
        return log.position();
    }

    @Override
    public long foundLogPosition() {
        return log.foundPosition();
    }

    @Override
    public void diskVerified(boolean isVerified) {
        engine.diskVerified(isVerified);
    }

    @Override
    public void checkDiskSpace() {
        log.checkDiskSpace();
    }

    @Override
    public boolean diskFull() {
        return log.full() || engine.blocked();
    }

    @Override
    public String fault() {
        return engine.fault();
    }

    @Override
    public Pulse pulse() {
        return engine.pulse(timing.electionTimeoutNanos());
    }

    @Override
    public void onSync(LongConsumer listener) {
        engine.onSync(listener);
    }

    @Override
    public void onNewLeader(IntConsumer listener) {
        engine.onNewLeader(listener);
    }

    @Override
    public PeerPromise promise() {
        return promise.stated();
    }

    @Override
    public void onFrame(String fromNodeId, PeerPromise ofSender, byte[] frame) {
        try {
            Envelope envelope = Codec.envelope(frame);
            RaftReplica group = running.get(envelope.group());
            if (group != null && !engine.blocked()) {
                var message = codec.decode(fromNodeId, frame);
                engine.post(() -> group.receive(envelope, message, ofSender));
            }
        } catch (WireException e) {
            LOG.warn("dropped a malformed frame of {} bytes from {}: {}", frame.length, fromNodeId, e.getMessage());
        }
    }

    @Override
    public void onReachable(String nodeId) {
        if (!running.isEmpty()) {
            engine.post(() -> engine.groups().forEach(group -> group.reachable(nodeId)));
        }
    }

    @Override
    public void onUnreachable(String nodeId) {
        if (!running.isEmpty() && !engine.blocked()) {
            engine.post(() -> engine.groups().forEach(group -> group.failover().unreachable(nodeId)));
        }
    }

    @Override
    public SnapshotFiles openSnapshot(int groupId) throws IOException {
        RaftReplica group = running.get(groupId);
        if (group == null) {
            throw new IOException("no replica of group " + groupId + " is running on this node");
        }
        return group.openSnapshot();
    }

    @Override
    public void close() throws IOException {
        List<CompletableFuture<Void>> stops = new ArrayList<>();
        for (Integer group : List.copyOf(running.keySet())) {
            stops.add(stop(group));
        }
        IOException failure = null;
        try {
            awaitUnlessStuck(CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new)));
            loop.stop();
        } catch (ExecutionException e) {
            failure = new IOException(
                    "cannot close a state machine: " + e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = new IOException("interrupted while closing", e);
        }
        transport.close();
        applyThread.shutdown();
        syncer.close();
        log.close();
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Waits until the replicas have stopped. An engine that has failed or waits for disk space cannot stop them: the
     * next start replays the log.
     */
    private void awaitUnlessStuck(CompletableFuture<Void> stopped) throws ExecutionException, InterruptedException {
        while (engine.fault().isEmpty()) {
            try {
                stopped.get(STUCK_CHECK_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException busy) {
                if (engine.blocked()) {
                    LOG.warn("The disk is full: closing replicas without writing their last changes; the log has them");
                    return;
                }
            }
        }
    }

    private <T> T onEngine(IoSupplier<T> task) throws IOException {
        CompletableFuture<T> done = new CompletableFuture<>();
        engine.post(() -> {
            try {
                done.complete(task.get());
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        if (!engine.fault().isEmpty()) {
            throw new IOException("the engine has stopped: " + engine.fault());
        }
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the engine", e);
        }
    }

    private interface IoSupplier<T> {
        T get() throws IOException;
    }
}
