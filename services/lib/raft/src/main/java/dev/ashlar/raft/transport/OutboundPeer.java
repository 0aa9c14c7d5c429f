package dev.ashlar.raft.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.Limits;

/**
 * Outgoing connection to one peer, with the queue of its frames.
 *
 * <ol>
 *   <li>{@code IDLE}: no connection is needed. A frame or a {@linkplain #requestConnection request for a connection}
 *       starts a dial.
 *   <li>{@code DIALING}: frames wait in the queue.
 *   <li>{@code UP}: frames are written as fast as the socket accepts them. When the connection is lost, the queued
 *       frames are dropped, and the backoff begins.
 *   <li>{@code BACKOFF}: frames are dropped at once. After the backoff the peer is dialled again if there were any
 *       frames. The backoff ends early when the peer dials this process.
 *   <li>{@code CLOSED}: permanently closed.
 * </ol>
 *
 * <p>Frames behind a failed connection are dropped rather than sent late, because Raft has repeated them by then. Event
 * loop only, except for {@link #isUp} and {@link #stats}.
 */
final class OutboundPeer {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundPeer.class);

    private enum State {
        IDLE,
        DIALING,
        UP,
        BACKOFF,
        CLOSED
    }

    final String nodeId;

    private final Local local;
    private final PeerQueue queue = new PeerQueue(Limits.PEER_QUEUE_BYTES_MAX);
    private final LongAdder dropped = new LongAdder();
    private final Runnable dialFailed;
    private final Backoff backoff;
    private volatile State state = State.IDLE;
    private boolean wanted;
    private volatile String lastError = "";

    private Dialer dialer;
    private NetSocket socket;
    private long incarnation;
    private long backoffTimer;
    private long silentNanos;
    private long idleNanos;
    private long upNanos;

    OutboundPeer(Local local, String nodeId, Runnable dialFailed) {
        this.dialFailed = dialFailed;
        this.local = local;
        this.nodeId = nodeId;
        this.backoff =
                new Backoff(local.timings().backoffMinMs(), local.timings().backoffMaxMs());
    }

    /** Queues a frame, which is sent with the next {@link #flush}. */
    void send(byte[] frame) {
        if (state == State.BACKOFF || state == State.CLOSED) {
            wanted = true;
            drop(1);
        } else if (!queue.offer(frame)) {
            drop(1);
        }
    }

    /** Requests a connection even without frames. It is dialled with the next {@link #flush}. */
    void requestConnection() {
        wanted = true;
    }

    /** Called when the peer has dialled this process: it is reachable, so the rest of the backoff is pointless. */
    void peerConnected(Dialer with) {
        if (state == State.BACKOFF) {
            local.vertx().cancelTimer(backoffTimer);
            dialer = with;
            wanted = true;
            state = State.IDLE;
            dial();
        }
    }

    /** Sends the queued frames at the end of a turn. */
    void flush(Dialer with) {
        dialer = with;
        switch (state) {
            case IDLE -> dial();
            case DIALING -> {}
            case UP -> write();
            case BACKOFF, CLOSED -> {
                wanted = true;
                drop(queue.dropPending());
            }
        }
    }

    private void dial() {
        if (queue.isEmpty() && !wanted) {
            return;
        }
        state = State.DIALING;
        wanted = false;
        dialer.dial(nodeId, Handshake.Purpose.FRAMES).onComplete(opened -> {
            if (state == State.CLOSED) {
                if (opened.succeeded()) {
                    opened.result().socket().close();
                }
            } else if (opened.failed()) {
                local.counters().connectsFailed.increment();
                down(opened.cause().getMessage());
                dialFailed.run();
            } else {
                up(opened.result());
            }
        });
    }

    private void up(Dialer.Accepted accepted) {
        NetSocket opened = accepted.socket();
        socket = opened;
        incarnation = accepted.incarnation();
        silentNanos = 0;
        idleNanos = 0;
        upNanos = System.nanoTime();
        FrameReader answers = new FrameReader(new Pongs());
        socket.setWriteQueueMaxSize(TransportLimits.SOCKET_QUEUE_BYTES_MAX);
        socket.drainHandler(_ -> write());
        socket.closeHandler(_ -> {
            // An abandoned connection closes when its remaining data is lost, possibly after the next connection is up.
            if (state == State.UP && socket == opened) {
                wanted = true; // A follower sends nothing by itself, and must learn whether its leader has crashed.
                down("connection lost");
            }
        });
        socket.handler(part -> {
            silentNanos = 0;
            try {
                answers.feed(part);
            } catch (ProtocolException e) {
                local.counters().protocolErrors.increment();
                disconnect(e.getMessage());
            }
        });
        local.counters().connects.increment();
        backoff.reset();
        lastError = "";
        state = State.UP;
        LOG.debug("connected to {}", nodeId);
        write();
        local.handler().onReachable(nodeId);
    }

    private void write() {
        while (state == State.UP && !socket.writeQueueFull()) {
            List<byte[]> frames = queue.take(TransportLimits.WRITE_BYTES_MAX);
            if (frames.isEmpty()) {
                return;
            }
            Buffer out = FrameCodec.encode(frames);
            long payloadBytes = out.length() - (long) frames.size() * FrameCodec.HEADER_BYTES;
            idleNanos = 0;
            local.counters().writes.increment();
            local.counters().framesSent.add(frames.size());
            local.counters().bytesSent.add(out.length());
            socket.write(out).onComplete(_ -> queue.settled(payloadBytes));
        }
    }

    /**
     * Checks the timeouts of the connection. Called several times per ping interval.
     *
     * @param elapsedNanos time since the last call, see {@link SweepClock}
     */
    void sweep(long elapsedNanos, boolean ping) {
        if (state != State.UP) {
            return;
        }
        silentNanos += elapsedNanos;
        idleNanos += elapsedNanos;
        if (!local.guard().isCurrent(nodeId, incarnation)) {
            disconnect("the peer was replaced by a newer process");
        } else if (silentNanos > local.timings().silenceMs() * 1_000_000) {
            disconnect("silent for " + local.timings().silenceMs() + " ms");
        } else if (idleNanos > local.timings().idleMs() * 1_000_000) {
            disconnect("idle");
        } else if (ping && !socket.writeQueueFull()) {
            socket.write(FrameCodec.ping());
        }
    }

    private void disconnect(String reason) {
        NetSocket old = socket;
        down(reason);
        old.close();
    }

    private void down(String reason) {
        // The next dial shows whether a leader has crashed. Only a peer that closes each connection soon needs a pause.
        boolean dialsAtOnce = state == State.UP
                && System.nanoTime() - upNanos > local.timings().backoffMaxMs() * 1_000_000;
        state = State.BACKOFF;
        lastError = reason;
        socket = null;
        int lost = queue.dropPending();
        drop(lost);
        wanted |= lost > 0;
        if (local.logLimiter().allows(nodeId, System.nanoTime())) {
            LOG.info("no connection to {}: {}", nodeId, reason);
        }
        long waitMs =
                dialsAtOnce ? 1 : backoff.nextMs(ThreadLocalRandom.current().nextDouble());
        backoffTimer = local.vertx().setTimer(waitMs, _ -> {
            if (state == State.BACKOFF) {
                state = State.IDLE;
                dial();
            }
        });
    }

    void close() {
        State before = state;
        state = State.CLOSED;
        drop(queue.dropPending());
        if (before == State.UP) {
            socket.close();
        }
    }

    boolean isUp() {
        return state == State.UP;
    }

    /** The address to which the connection leads, without a lookup. The connection must be up. */
    InetSocketAddress address() {
        SocketAddress remote = socket.remoteAddress();
        return new InetSocketAddress(InetAddress.ofLiteral(remote.hostAddress()), remote.port());
    }

    TransportStats.Peer stats() {
        return new TransportStats.Peer(isUp(), queue.bytes(), dropped.sum(), lastError);
    }

    private void drop(int frames) {
        if (frames > 0) {
            dropped.add(frames);
            local.counters().framesDropped.add(frames);
        }
    }

    /** Handles the data that the peer sends on this connection: responses to pings, and nothing else. */
    private final class Pongs implements FrameReader.Sink {
        @Override
        public void frame(byte[] payload) {
            disconnect("the peer sent a frame on a connection that this process dialled");
        }

        @Override
        public void ping() {}
    }
}
