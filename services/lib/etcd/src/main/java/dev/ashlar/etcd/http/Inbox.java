package dev.ashlar.etcd.http;

import java.util.Arrays;
import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpUtil;

/** The bytes of a request's body that have arrived and were not taken yet. Their memory is reserved before the buffer grows. */
public final class Inbox {
    /** A client may always send this much of a message without {@link #expect}. */
    public static final int SHORT_BYTES = 16 << 10;

    /** A body up to this size may be a keep-alive, which must not queue. Other requests wait after they are parsed. */
    private static final int KEEP_ALIVE_BYTES = 256;

    private static final byte[] NONE = {};

    private byte[] bytes = NONE;
    private int from;
    private int to;
    private boolean isComplete;

    private final BodyMemory memory;

    Inbox(BodyMemory memory) {
        this.memory = memory;
    }

    /**
     * Reserves the memory for the next message and its parsed form, and lets the client send it. May be repeated.
     *
     * @return false while the message waits for room. The reader is called again afterwards
     */
    public boolean expect(int length) {
        return memory.expect(length);
    }

    /**
     * The same for a whole body. A long one without a declared length reserves the most that it may have.
     *
     * @param contentLength the validated header; empty for none
     */
    boolean expectBody(String contentLength, int bytesMax) {
        long length = contentLength.isEmpty() ? 0 : declared(contentLength);
        if (length == 0 && size() > SHORT_BYTES) {
            return expect(bytesMax);
        }
        return length <= KEEP_ALIVE_BYTES || expect((int) Math.min(length, bytesMax));
    }

    private static long declared(String contentLength) {
        return HttpUtil.normalizeAndGetContentLength(List.of(contentLength), false, true);
    }

    public int size() {
        return to - from;
    }

    /** Whether no more bytes come. */
    public boolean isComplete() {
        return isComplete;
    }

    /** The unsigned number in some bytes, the highest of them first. */
    public long number(int offset, int length) {
        long number = 0;
        for (int i = from + offset; i < from + offset + length; i++) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(bytes[i]);
        }
        return number;
    }

    /** Drops the first {@code skipped} bytes, and takes {@code length} more. */
    public byte[] take(int skipped, int length) {
        from += skipped + length;
        byte[] taken = Arrays.copyOfRange(bytes, from - length, from);
        if (from == to) {
            dropBuffer();
        }
        memory.endMessage();
        return taken;
    }

    /** Returns false when the budget has no room for the data. */
    boolean add(ByteBuf data) {
        int length = data.readableBytes();
        if (length > bytes.length - to) {
            int capacity = size() + Math.max(length, size());
            if (size() + length <= memory.expected()) {
                capacity = Math.min(capacity, memory.expected());
            }
            if (capacity > SHORT_BYTES && !memory.hold(capacity)) {
                return false;
            }
            bytes = Arrays.copyOfRange(bytes, from, from + capacity);
            to -= from;
            from = 0;
        }
        data.readBytes(bytes, to, length);
        to += length;
        memory.progressed();
        return true;
    }

    /** Reserves what the reader has left in the buffer. Returns false when the budget has no room for it. */
    boolean settle() {
        return memory.hold(bytes.length);
    }

    void complete() {
        isComplete = true;
        memory.complete();
    }

    void clear() {
        dropBuffer();
        memory.endMessage();
        memory.hold(0);
    }

    private void dropBuffer() {
        bytes = NONE;
        from = 0;
        to = 0;
    }
}
