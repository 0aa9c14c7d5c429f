package dev.ashlar.raft.transport;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;

/**
 * Input stream on a socket, for a blocking thread. Pauses the socket while the reader is slow, which bounds the memory.
 */
final class SocketInput extends InputStream {
    private final NetSocket socket;
    private final Context loop;
    private final long idleMs;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Buffer> parts = new ArrayDeque<>();
    private int headRead;
    private int heldBytes;
    private boolean paused;
    private boolean ended;

    /** Must be called on the event loop, like {@link #listen} and {@link #received}. */
    SocketInput(NetSocket socket, Context loop, long idleMs) {
        this.socket = socket;
        this.loop = loop;
        this.idleMs = idleMs;
    }

    /**
     * Starts to receive data. The end of the stream must come from the end handler: the close handler runs before a
     * paused socket has delivered all its data, and would cut off the end of a complete stream.
     */
    void listen() {
        socket.handler(this::received);
        socket.endHandler(_ -> ended());
    }

    void received(Buffer part) {
        lock.lock();
        try {
            if (part.length() == 0) {
                return;
            }
            parts.add(part);
            heldBytes += part.length();
            if (heldBytes > TransportLimits.STREAM_WINDOW_BYTES_MAX && !paused) {
                paused = true;
                socket.pause();
            }
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    private void ended() {
        lock.lock();
        try {
            ended = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** Throws {@link EOFException} at the end of the data: every stream has an explicit last record. */
    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        lock.lock();
        try {
            awaitPart();
            Buffer head = parts.peek();
            int count = Math.min(length, head.length() - headRead);
            head.getBytes(headRead, headRead + count, into, offset);
            headRead += count;
            if (headRead == head.length()) {
                parts.poll();
                headRead = 0;
                heldBytes -= head.length();
                if (paused && heldBytes < TransportLimits.STREAM_WINDOW_BYTES_MAX / 2) {
                    paused = false;
                    loop.runOnContext(_ -> socket.resume());
                }
            }
            return count;
        } finally {
            lock.unlock();
        }
    }

    private void awaitPart() throws IOException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(idleMs);
        while (parts.isEmpty()) {
            if (ended) {
                throw new EOFException("the connection was closed");
            }
            if (nanos <= 0) {
                throw new SocketTimeoutException("no data for " + idleMs + " ms");
            }
            try {
                nanos = changed.awaitNanos(nanos);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while reading", e);
            }
        }
    }
}
