package dev.ashlar.raft.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

import dev.ashlar.common.dns.Names;
import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.PeerSecurity;
import dev.ashlar.raft.SnapshotFiles;

/** Transports in this JVM behind one firewall. */
final class TestPeers implements AutoCloseable {
    static final PeerPromise PROMISE = new PeerPromise(1_500_000_000, false);
    static final String CLUSTER = "11111111-2222-3333-4444-555555555555";
    static final String A = "store-0.00000000000000aa";
    static final String B = "store-1.00000000000000bb";
    static final String C = "store-2.00000000000000cc";

    /** Fast enough for tests, slow enough for a busy machine. */
    static final Timings QUICK = new Timings(2_000, 2_000, 500, 3_000, 60_000, 5, 50, 2_000);

    final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    final PeerFirewall firewall = new PeerFirewall();
    private final List<TcpTransport> transports = new ArrayList<>();

    interface Snapshots {
        SnapshotFiles open(int groupId) throws IOException;
    }

    /** Records the received frames. */
    static class Inbox implements PeerHandler {
        volatile PeerPromise ownPromise = PROMISE;
        volatile PeerPromise peerPromise;
        final List<String> unreachable = new CopyOnWriteArrayList<>();
        final List<Received> frames = new CopyOnWriteArrayList<>();
        final List<String> reachable = new CopyOnWriteArrayList<>();
        volatile Snapshots snapshots = group -> {
            throw new IOException("no snapshot of group " + group);
        };

        record Received(String from, int number, int bytes) {}

        @Override
        public PeerPromise promise() {
            return ownPromise;
        }

        @Override
        public void onFrame(String fromNodeId, PeerPromise promise, byte[] frame) {
            peerPromise = promise;
            frames.add(new Received(fromNodeId, ByteBuffer.wrap(frame).getInt(), frame.length));
        }

        @Override
        public void onUnreachable(String nodeId) {
            unreachable.add(nodeId);
        }

        @Override
        public void onReachable(String nodeId) {
            reachable.add(nodeId);
        }

        @Override
        public SnapshotFiles openSnapshot(int groupId) throws IOException {
            return snapshots.open(groupId);
        }

        List<Integer> numbers() {
            return frames.stream().map(Received::number).toList();
        }
    }

    TcpTransport start(String nodeId, PeerHandler handler) throws IOException {
        return start(nodeId, 1, CLUSTER, handler, QUICK);
    }

    TcpTransport start(String nodeId, long incarnation, String cluster, PeerHandler handler, Timings timings)
            throws IOException {
        TcpTransport transport = TcpTransport.start(
                vertx,
                options(nodeId, incarnation, cluster, firewall.addressesFor(nodeId)),
                handler,
                timings,
                new Names());
        transports.add(transport);
        firewall.register(nodeId, transport.port());
        return transport;
    }

    /** Starts a transport that resolves the address of a peer by name. */
    TcpTransport start(String nodeId, PeerHandler handler, String peer, String address, Names names)
            throws IOException {
        Function<String, String> others = firewall.addressesFor(nodeId);
        TcpTransport transport = TcpTransport.start(
                vertx,
                options(nodeId, 1, CLUSTER, id -> id.equals(peer) ? address : others.apply(id)),
                handler,
                QUICK,
                names);
        transports.add(transport);
        firewall.register(nodeId, transport.port());
        return transport;
    }

    /** Starts a transport that is not in the firewall, for a second process with an existing identity. */
    TcpTransport startHidden(String nodeId, long incarnation, String cluster, PeerHandler handler) throws IOException {
        TcpTransport transport = TcpTransport.start(
                vertx,
                options(nodeId, incarnation, cluster, firewall.addressesFor(nodeId)),
                handler,
                QUICK,
                new Names());
        transports.add(transport);
        return transport;
    }

    /** Starts a transport that states a sender, and checks those of others. Only incarnation 1 is in the firewall. */
    TcpTransport startAs(String sender, String nodeId, long incarnation, PeerHandler handler, Predicate<String> admits)
            throws IOException {
        PeerSecurity security = PeerSecurity.NONE.withSender(() -> sender, admits);
        TcpTransport transport = TcpTransport.start(
                vertx,
                options(nodeId, incarnation, CLUSTER, firewall.addressesFor(nodeId), security),
                handler,
                QUICK,
                new Names());
        transports.add(transport);
        if (incarnation == 1) {
            firewall.register(nodeId, transport.port());
        }
        return transport;
    }

    /** Starts a transport whose free disk space is below the reserve. */
    TcpTransport startOnAFullDisk(String nodeId) throws IOException {
        HostOptions options = new HostOptions(
                CLUSTER,
                nodeId,
                1,
                Path.of("unused"),
                "127.0.0.1",
                0,
                firewall.addressesFor(nodeId),
                250,
                1_500,
                0,
                0,
                1L << 60,
                PeerSecurity.NONE,
                false,
                true);
        TcpTransport transport = TcpTransport.start(vertx, options, new Inbox(), QUICK, new Names());
        transports.add(transport);
        return transport;
    }

    static HostOptions options(String nodeId, long incarnation, String cluster, Function<String, String> addresses) {
        return options(nodeId, incarnation, cluster, addresses, PeerSecurity.NONE);
    }

    private static HostOptions options(
            String nodeId,
            long incarnation,
            String cluster,
            Function<String, String> addresses,
            PeerSecurity security) {
        return new HostOptions(
                cluster,
                nodeId,
                incarnation,
                Path.of("unused"),
                "127.0.0.1",
                0,
                addresses,
                250,
                1_500,
                0,
                0,
                0,
                security,
                false,
                true);
    }

    /** A frame that contains a number. */
    static byte[] frame(int number, int bytes) {
        return ByteBuffer.allocate(bytes).putInt(number).array();
    }

    /**
     * Runs a task like an engine turn: on the transport's event loop, with a flush at the end. Returns when it has run.
     */
    static void turn(TcpTransport of, Runnable sends) {
        of.eventLoop()
                .submit(() -> {
                    sends.run();
                    of.flush();
                })
                .syncUninterruptibly();
    }

    static void sendNow(TcpTransport from, String to, byte[] frame) {
        turn(from, () -> from.send(to, frame));
    }

    @Override
    public void close() {
        transports.forEach(TcpTransport::close);
        firewall.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
