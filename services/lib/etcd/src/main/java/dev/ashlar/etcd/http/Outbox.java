package dev.ashlar.etcd.http;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;

/**
 * Flow control for the responses of a connection: its window, and the streams that wait for it. Waiting streams send one frame each
 * in turn, so a short response does not stand behind a long one.
 */
final class Outbox {
    private final Channel channel;
    private SequencedSet<Http2Stream> waiting = new LinkedHashSet<>();
    private long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long queuedBytes;

    Outbox(Channel channel) {
        this.channel = channel;
    }

    /** Takes room for a frame of up to {@code wanted} bytes. Returns its size; 0 when nothing may be sent now. */
    int take(long wanted) {
        long room = channel.isWritable() ? Math.min(window, FrameWriter.PAYLOAD_BYTES_MAX) : 0;
        int taken = (int) Math.max(0, Math.min(wanted, room));
        window -= taken;
        return taken;
    }

    /** Returns false when the window would be larger than the protocol permits. */
    boolean widen(int increment) {
        window += increment;
        return window <= Integer.MAX_VALUE;
    }

    /** Bytes of all streams that were not sent yet. */
    long queuedBytes() {
        return queuedBytes;
    }

    void queued(long difference) {
        queuedBytes += difference;
    }

    /** Has {@link Http2Stream#sendFrame} called when the connection has room. */
    void await(Http2Stream stream) {
        waiting.add(stream);
    }

    void forget(Http2Stream stream) {
        if (!waiting.isEmpty()) {
            waiting.remove(stream);
        }
    }

    /** Frees the room of streams that have ended. */
    void shrink() {
        waiting = new LinkedHashSet<>(waiting);
    }

    /** Sends what there is room for. */
    void proceed() {
        while (!waiting.isEmpty() && window > 0 && channel.isWritable()) {
            waiting.removeFirst().sendFrame();
        }
    }
}
