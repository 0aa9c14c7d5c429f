package dev.ashlar.raft.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import io.netty.channel.SingleThreadEventLoop;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.net.NetServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.Limits;
import dev.ashlar.common.dns.Names;
import dev.ashlar.raft.HostOptions;

/**
 * {@link PeerTransport} over TCP.
 *
 * <ol>
 *   <li>It has two event loops, which may be the same. One runs the listening socket and all frame connections, the
 *       other fetches snapshots.
 *   <li>The engine runs on the first one ({@link #eventLoop()}). {@link #send} queues a frame, and {@link #flush}
 *       writes all queued frames of a peer as one buffer, after a dial if necessary.
 *   <li>A timer sends pings, and closes connections to silent or replaced processes.
 * </ol>
 */
public final class TcpTransport implements PeerTransport {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
    private static final long START_STOP_MS = 10_000;

    private final Local local;
    private final Loop peerLoop;
    private final Loop fetchLoop;
    private final StreamThreads threads;
    private final Map<String, OutboundPeer> peers = new ConcurrentHashMap<>();
    private final List<OutboundPeer> touched = new ArrayList<>();
    /** Peers with a probe in flight, which serves all groups. */
    private final Set<String> probed = new HashSet<>();

    private volatile boolean closed;

    private Acceptor acceptor;
    private Dialer dialer;
    private SnapshotClient snapshots;
    private int port;
    private SweepClock sweepClock;
    private boolean pingNow;

    private TcpTransport(Local local, Loop peerLoop, Loop fetchLoop, StreamThreads threads) {
        this.local = local;
        this.peerLoop = peerLoop;
        this.fetchLoop = fetchLoop;
        this.threads = threads;
    }

    /**
     * Starts to listen on {@code options.peerHost():peerPort()}. Must not be called on an event loop.
     * {@code options.addresses()} is called on an event loop before each dial and must not block.
     *
     * @throws IOException when the port cannot be bound
     */
    public static TcpTransport start(Vertx vertx, HostOptions options, PeerHandler handler) throws IOException {
        return start(vertx, options, handler, Timings.DEFAULT, Names.ofProcess());
    }

    static TcpTransport start(Vertx vertx, HostOptions options, PeerHandler handler, Timings timings, Names names)
            throws IOException {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("the transport must not be started on an event loop");
        }
        Local local = new Local(
                vertx,
                options,
                new AtomicLong(options.incarnation()),
                handler,
                timings,
                names,
                new IncarnationGuard(TransportLimits.NAMES_MAX),
                new Counters(),
                new LogLimiter(TransportLimits.LOG_KEYS_MAX));
        var own = local.guard().admit(options.nodeId(), options.incarnation());
        if (own.isPresent()) {
            throw new IllegalStateException(own.get());
        }
        Loop peerLoop = new Loop();
        Loop fetchLoop = new Loop();
        TcpTransport transport = new TcpTransport(local, peerLoop, fetchLoop, new StreamThreads());
        try {
            await(Future.all(vertx.deployVerticle(peerLoop), vertx.deployVerticle(fetchLoop)));
            await(fetchLoop.call(transport::startFetching));
            await(peerLoop.call(transport::startListening));
        } catch (IOException e) {
            transport.close();
            throw new IOException(
                    "cannot listen on " + options.peerHost() + ":" + options.peerPort() + ": " + e.getMessage(), e);
        }
        return transport;
    }

    private Future<Void> startFetching() {
        snapshots = new SnapshotClient(local, fetchLoop.loop(), threads);
        return Future.succeededFuture();
    }

    private Future<NetServer> startListening() {
        dialer = new Dialer(local);
        acceptor = new Acceptor(local, new SnapshotServer(local, peerLoop.loop(), threads), this::admitted);
        long sweepMs = Math.max(1, local.timings().pingMs() / 2);
        sweepClock = new SweepClock(TimeUnit.MILLISECONDS.toNanos(sweepMs), System.nanoTime());
        local.vertx().setPeriodic(sweepMs, _ -> sweep());
        NetServer server = Sockets.server(local);
        return server.connectHandler(acceptor::accept)
                .exceptionHandler(e -> LOG.debug("cannot accept a connection", e))
                .listen()
                .onSuccess(bound -> port = bound.actualPort());
    }

    /**
     * The event loop that receives frames. {@link #dial}, {@link #send} and {@link #flush} must be called on its
     * thread.
     */
    public SingleThreadEventLoop eventLoop() {
        // All transports of the network library use this type.
        return (SingleThreadEventLoop) context().nettyEventLoop();
    }

    private ContextInternal context() {
        return (ContextInternal) peerLoop.loop();
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public void raiseIncarnation(long incarnation) {
        if (local.guard().admit(local.options().nodeId(), incarnation).isEmpty()) {
            local.incarnation().accumulateAndGet(incarnation, Math::max);
        }
    }

    @Override
    public void dial(String nodeId) {
        OutboundPeer peer = peer(nodeId);
        if (peer != null && !closed) {
            peer.requestConnection();
            touch(peer);
        }
    }

    @Override
    public void send(String nodeId, byte[] frame) {
        OutboundPeer peer = peer(nodeId);
        if (peer == null || closed || frame.length == 0 || frame.length > Limits.PEER_FRAME_BYTES_MAX) {
            local.counters().framesDropped.increment();
            return;
        }
        peer.send(frame);
        touch(peer);
    }

    /** Returns null when there are too many peers. */
    private OutboundPeer peer(String nodeId) {
        OutboundPeer peer = peers.get(nodeId);
        return peer == null && peers.size() < TransportLimits.PEERS_MAX
                ? peers.computeIfAbsent(nodeId, id -> new OutboundPeer(local, id, () -> dialFailed(id)))
                : peer;
    }

    private void dialFailed(String nodeId) {
        if (acceptor.hasLinkFrom(nodeId)) {
            // That connection may be about to close, and an idle follower would not dial again.
            peers.get(nodeId).requestConnection();
        } else {
            local.handler().onUnreachable(nodeId);
        }
    }

    private void touch(OutboundPeer peer) {
        if (!touched.contains(peer)) { // a handful of peers: cheaper than any set
            touched.add(peer);
        }
    }

    @Override
    public void flush() {
        if (touched.isEmpty()) {
            return;
        }
        // Vert.x assigns a connection to the event loop of the dialling context. An engine turn has no context, so the
        // connection would get any loop.
        ContextInternal context = context();
        ContextInternal before = context.beginDispatch();
        try {
            for (OutboundPeer peer : touched) {
                peer.flush(dialer);
            }
        } finally {
            context.endDispatch(before);
        }
        touched.clear();
    }

    private void sweep() {
        long elapsed = sweepClock.elapsedNanos(System.nanoTime());
        pingNow = !pingNow;
        for (OutboundPeer peer : peers.values()) {
            peer.sweep(elapsed, pingNow);
        }
        acceptor.sweep(elapsed);
    }

    private void admitted(Handshake.Hello hello) {
        for (OutboundPeer peer : peers.values()) {
            peer.sweep(0, false);
        }
        acceptor.sweep(0);
        OutboundPeer back = peers.get(hello.fromNodeId());
        if (back != null && hello.purpose() == Handshake.Purpose.FRAMES) {
            back.peerConnected(dialer);
        }
    }

    @Override
    public void probe(String nodeId, long timeoutNanos) {
        OutboundPeer peer = peers.get(nodeId);
        if (peer == null || !peer.isUp() || !probed.add(nodeId)) {
            return;
        }
        // On a congested link the probe may wait behind the peer's frames, so those count too.
        long bytesBefore = acceptor.bytesFrom(nodeId);
        MachineProbe probe = new MachineProbe(peer.address());
        Runnable judge = () -> {
            probed.remove(nodeId);
            if (probe.findsMachineLost() && acceptor.bytesFrom(nodeId) == bytesBefore && !closed) {
                local.handler().onUnreachable(nodeId);
            }
        };
        var unused = eventLoop().schedule(judge, timeoutNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean isReachable(String nodeId) {
        OutboundPeer peer = peers.get(nodeId);
        return peer != null && peer.isUp();
    }

    @Override
    public CompletableFuture<Long> fetchSnapshot(String nodeId, int groupId, SnapshotDirectory into) {
        return closed
                ? CompletableFuture.failedFuture(new IOException("the transport is closed"))
                : snapshots.fetch(nodeId, groupId, into);
    }

    @Override
    public TransportStats stats() {
        Counters c = local.counters();
        Map<String, TransportStats.Peer> states = new HashMap<>();
        peers.forEach((id, peer) -> states.put(id, peer.stats()));
        return new TransportStats(
                c.framesSent.sum(),
                c.bytesSent.sum(),
                c.writes.sum(),
                c.framesReceived.sum(),
                c.bytesReceived.sum(),
                c.framesDropped.sum(),
                c.connects.sum(),
                c.connectsFailed.sum(),
                c.connectionsRefused.sum(),
                c.protocolErrors.sum(),
                c.snapshotsServed.sum(),
                c.snapshotsRefused.sum(),
                c.snapshotsFetched.sum(),
                c.snapshotBytesSent.sum(),
                c.snapshotBytesReceived.sum(),
                acceptor.open(),
                Map.copyOf(states));
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            await(peerLoop.call(() -> {
                peers.values().forEach(OutboundPeer::close);
                return Future.succeededFuture();
            }));
            // Sockets, listener and timer belong to the event loops and end with them. The streams then end by
            // themselves.
            await(Future.join(peerLoop.end(), fetchLoop.end()));
        } catch (IOException e) {
            LOG.warn("the transport did not close cleanly: {}", e.getMessage());
        }
        threads.await(START_STOP_MS);
    }

    private static <T> T await(Future<T> future) throws IOException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(START_STOP_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + START_STOP_MS + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** An event loop, which owns the sockets and timers created on it. */
    private static final class Loop extends AbstractVerticle {
        private interface Task<T> {
            Future<T> run();
        }

        Context loop() {
            return context;
        }

        <T> Future<T> call(Task<T> task) {
            if (context == null) {
                return Future.failedFuture("not started");
            }
            Promise<T> promise = Promise.promise();
            context.runOnContext(_ -> task.run().onComplete(promise));
            return promise.future();
        }

        Future<Void> end() {
            return context == null ? Future.succeededFuture() : vertx.undeploy(context.deploymentID());
        }
    }
}
