package dev.ashlar.etcd.http;

import java.util.Arrays;

import io.netty.buffer.ByteBuf;

/** The bytes of a request's body that have come and were not taken yet. */
public final class Inbox {
    private static final byte[] NONE = {};

    private byte[] bytes = NONE;
    private int from;
    private int to;
    private boolean isComplete;

    Inbox() {}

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
            clear();
        }
        return taken;
    }

    void add(ByteBuf data) {
        int length = data.readableBytes();
        if (length > bytes.length - to) {
            bytes = Arrays.copyOfRange(bytes, from, to + Math.max(length, size()));
            to -= from;
            from = 0;
        }
        data.readBytes(bytes, to, length);
        to += length;
    }

    void complete() {
        isComplete = true;
    }

    /** The memory that the bytes take. */
    int capacity() {
        return bytes.length;
    }

    void clear() {
        bytes = NONE;
        from = 0;
        to = 0;
    }
}
