package dev.ashlar.raft.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Queue of frames for one peer. The bytes of a frame count until the socket has sent it or it is dropped. Event loop
 * only, except for {@link #bytes}.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // bytes is written by the event loop alone
final class PeerQueue {
    private final long bytesMax;
    private final ArrayDeque<byte[]> pending = new ArrayDeque<>();
    private volatile long bytes;

    PeerQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a frame. Returns false when the queue is full; an empty queue accepts any frame. */
    boolean offer(byte[] frame) {
        if (bytes > 0 && bytes + frame.length > bytesMax) {
            return false;
        }
        bytes += frame.length;
        pending.add(frame);
        return true;
    }

    /**
     * Removes and returns the next frames, at most {@code takeBytesMax} bytes, but at least one frame if there is any.
     */
    List<byte[]> take(int takeBytesMax) {
        List<byte[]> taken = new ArrayList<>(pending.size());
        long sum = 0;
        for (byte[] next = pending.peek(); next != null; next = pending.peek()) {
            sum += next.length;
            if (sum > takeBytesMax && !taken.isEmpty()) {
                break;
            }
            taken.add(pending.poll());
        }
        return taken;
    }

    /** Subtracts bytes that the socket has sent or lost. */
    void settled(long settledBytes) {
        bytes -= settledBytes;
    }

    /** Drops the queued frames and returns their number. */
    int dropPending() {
        int dropped = pending.size();
        for (byte[] frame : pending) {
            bytes -= frame.length;
        }
        pending.clear();
        return dropped;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Any thread. */
    long bytes() {
        return bytes;
    }
}
