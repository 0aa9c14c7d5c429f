package dev.ashlar.raft.transport;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.transport.Handshake.Hello;
import dev.ashlar.raft.transport.Handshake.Purpose;

/**
 * Admits or refuses incoming connections (S5, S8). Event loop only.
 *
 * <ol>
 *   <li>A socket whose data does not begin with the magic is closed without a response.
 *   <li>A peer without a valid proof, or with another protocol version, cluster or target node, a process that is known
 *       at another address, and one that {@link IncarnationGuard} knows to be replaced, get the reason before the
 *       connection is closed.
 *   <li>A handshake that does not finish in time is closed. When too many are unfinished, the oldest is closed.
 *   <li>A second frame connection of a process replaces its first.
 * </ol>
 */
final class Acceptor {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final long LINGER_MS = 300;

    private final Local local;
    private final SnapshotServer snapshots;
    private final Consumer<Hello> admitted;
    private final Set<NetSocket> pending = new LinkedHashSet<>();
    private final Map<String, InboundLink> links = new HashMap<>();
    private volatile int open;

    /**
     * @param admitted called after each accepted handshake: the process is reachable, and may have replaced an older
     *     one
     */
    Acceptor(Local local, SnapshotServer snapshots, Consumer<Hello> admitted) {
        this.local = local;
        this.snapshots = snapshots;
        this.admitted = admitted;
    }

    void accept(NetSocket socket) {
        if (pending.size() >= TransportLimits.PENDING_HANDSHAKES_MAX) {
            Iterator<NetSocket> oldest = pending.iterator();
            NetSocket evicted = oldest.next();
            oldest.remove();
            evicted.close();
            local.counters().connectionsRefused.increment();
        }
        pending.add(socket);
        count(1);
        HandshakeReader reader = new HandshakeReader();
        long timer = local.vertx().setTimer(local.timings().handshakeMs(), _ -> {
            if (pending.contains(socket)) {
                local.counters().connectionsRefused.increment();
                socket.close();
            }
        });
        socket.exceptionHandler(_ -> {}); // the close handler follows
        socket.closeHandler(_ -> {
            local.vertx().cancelTimer(timer);
            pending.remove(socket);
            count(-1);
        });
        socket.handler(part -> {
            try {
                Optional<byte[]> message = reader.feed(part);
                if (message.isPresent()) {
                    local.vertx().cancelTimer(timer);
                    decide(socket, Handshake.decodeHello(message.get()), reader.rest());
                }
            } catch (HandshakeReader.ForeignException e) {
                local.counters().connectionsRefused.increment();
                log(socket, e.getMessage());
                socket.handler(_ -> {});
                socket.close();
            } catch (ProtocolException e) {
                refuse(socket, e.getMessage());
            }
        });
    }

    private void decide(NetSocket socket, Hello hello, Buffer rest) {
        Optional<String> reason = reasonToRefuse(hello);
        if (reason.isPresent()) {
            refuse(socket, reason.get());
            return;
        }
        pending.remove(socket);
        admitted.accept(hello);
        if (hello.purpose() == Purpose.FRAMES) {
            link(socket, hello, rest);
        } else {
            answer(socket, true, "");
            socket.closeHandler(null);
            snapshots.serve(socket, hello.fromNodeId(), rest, () -> count(-1));
        }
    }

    private Optional<String> reasonToRefuse(Hello hello) {
        // First, since the other reasons tell the ids of cluster and node.
        if (!local.options().security().accepts().test(hello.proof())) {
            return Optional.of("the peer token is missing or wrong");
        }
        if (!hello.clusterId().equals(local.options().clusterId())) {
            return Optional.of("wrong cluster: this is " + local.options().clusterId());
        }
        if (!hello.toNodeId().equals(local.options().nodeId())) {
            return Optional.of("wrong node: this is " + local.options().nodeId());
        }
        // Before the guard: a copy of the cluster has higher incarnations, which would shut out the original's
        // processes.
        if (!local.options().security().admitsSender().test(hello.sender())) {
            return Optional.of(IncarnationGuard.nameOf(hello.fromNodeId()) + " is known at another address");
        }
        if (open - pending.size() >= TransportLimits.INBOUND_CONNECTIONS_MAX) {
            return Optional.of("too many connections");
        }
        return local.guard().admit(hello.fromNodeId(), hello.incarnation());
    }

    private void link(NetSocket socket, Hello hello, Buffer rest) {
        InboundLink link = new InboundLink(local, socket, hello);
        InboundLink old = links.put(hello.fromNodeId(), link);
        if (old != null) {
            old.close();
        }
        socket.closeHandler(_ -> {
            links.remove(hello.fromNodeId(), link);
            count(-1);
        });
        socket.handler(link::received);
        answer(socket, true, "");
        LOG.debug("{} has connected", hello.fromNodeId());
        if (rest.length() > 0) {
            link.received(rest);
        }
    }

    private void refuse(NetSocket socket, String reason) {
        local.counters().connectionsRefused.increment();
        log(socket, reason);
        // Reads and ignores further data for a moment: closing a socket with unread bytes would reset the connection,
        // and the response could be lost.
        socket.handler(_ -> {});
        answer(socket, false, reason);
        local.vertx().setTimer(LINGER_MS, _ -> socket.close());
    }

    private void answer(NetSocket socket, boolean accepted, String reason) {
        byte[] answer = Handshake.encode(
                new Handshake.Answer(accepted, local.incarnation().get(), reason));
        socket.write(Buffer.buffer(answer));
    }

    private void log(NetSocket socket, String reason) {
        String host =
                socket.remoteAddress() == null ? "?" : socket.remoteAddress().hostAddress();
        if (local.logLimiter().allows("from " + host, System.nanoTime())) {
            LOG.warn("refused a connection from {}: {}", host, Handshake.shorten(reason));
        }
    }

    void sweep(long elapsedNanos) {
        for (InboundLink link : new ArrayList<>(links.values())) {
            link.sweep(elapsedNanos);
        }
    }

    boolean hasLinkFrom(String nodeId) {
        return links.containsKey(nodeId);
    }

    /** Bytes received on the peer's present frame connection; 0 without one. */
    long bytesFrom(String nodeId) {
        InboundLink link = links.get(nodeId);
        return link == null ? 0 : link.receivedBytes();
    }

    /** Number of open sockets, with or without a finished handshake. Any thread. */
    int open() {
        return open;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written by the event loop alone
    private void count(int change) {
        open += change;
    }
}
