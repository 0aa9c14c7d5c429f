package dev.ashlar.raft.transport;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An accepted connection on which a peer sends frames. Event loop only. */
final class InboundLink implements FrameReader.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(InboundLink.class);

    final String nodeId;
    final long incarnation;
    private final PeerPromise promise;
    private final NetSocket socket;
    private final Local local;
    private final FrameReader reader = new FrameReader(this);
    private long silentNanos;
    private long receivedBytes;
    private boolean closed;

    InboundLink(Local local, NetSocket socket, Handshake.Hello hello) {
        this.local = local;
        this.socket = socket;
        this.nodeId = hello.fromNodeId();
        this.incarnation = hello.incarnation();
        this.promise = hello.promise();
    }

    void received(Buffer part) {
        if (closed) {
            return;
        }
        silentNanos = 0;
        receivedBytes += part.length();
        local.counters().bytesReceived.add(part.length());
        try {
            reader.feed(part);
        } catch (ProtocolException e) {
            local.counters().protocolErrors.increment();
            LOG.warn("closing the connection from {}: {}", nodeId, e.getMessage());
            close();
        }
    }

    long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public void frame(byte[] payload) {
        if (closed) {
            return; // earlier bytes of the same buffer have closed the connection
        }
        local.counters().framesReceived.increment();
        try {
            local.handler().onFrame(nodeId, promise, payload);
        } catch (RuntimeException e) {
            LOG.error("cannot handle a frame of {} bytes from {}", payload.length, nodeId, e);
        }
    }

    @Override
    public void ping() {
        if (!socket.writeQueueFull()) {
            socket.write(FrameCodec.ping());
        }
    }

    void sweep(long elapsedNanos) {
        silentNanos += elapsedNanos;
        boolean silent = silentNanos > local.timings().silenceMs() * 1_000_000;
        if (silent || !local.guard().isCurrent(nodeId, incarnation)) {
            close();
        }
    }

    void close() {
        closed = true;
        socket.close();
    }
}
