package dev.ashlar.etcd.http;

import java.util.Arrays;

import io.netty.buffer.ByteBuf;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * The bytes of a request's body that have come and were not taken yet. Their memory is reserved before the buffer grows. A
 * message that comes in one frame and is taken at once costs no lock.
 */
public final class Inbox {
    private static final byte[] NONE = {};

    private byte[] bytes = NONE;
    private int from;
    private int to;
    private boolean isComplete;

    private final Runnable evict;
    private Reservation held;

    /** @param evict ends the request of a client that has stopped sending; any thread calls it */
    Inbox(Account account, Runnable evict) {
        this.held = account.empty(Resource.REQUEST_BYTES);
        this.evict = evict;
    }

    /** Moves the memory to another account. */
    void charge(Account account) {
        long amount = held.amount();
        Reservation before = held;
        held = account.empty(Resource.REQUEST_BYTES);
        if (amount > 0) {
            before.close();
            held.resize(amount);
            if (!isComplete) {
                held.evictWhenStalled(evict);
            }
        }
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
            clear();
        }
        return taken;
    }

    /** Returns false when the budget has no room for the data. */
    boolean add(ByteBuf data) {
        int length = data.readableBytes();
        if (length > bytes.length - to) {
            int capacity = size() + Math.max(length, size());
            if (capacity > FrameWriter.PAYLOAD_BYTES_MAX && !hold(capacity)) {
                return false;
            }
            bytes = Arrays.copyOfRange(bytes, from, from + capacity);
            to -= from;
            from = 0;
        }
        data.readBytes(bytes, to, length);
        to += length;
        if (held.amount() > 0) {
            held.progressed();
        }
        return true;
    }

    /** Reserves what the reader has left in the buffer. Returns false when the budget has no room for it. */
    boolean settle() {
        return hold(bytes.length);
    }

    private boolean hold(long capacity) {
        long before = held.amount();
        if (capacity > before && !held.tryGrow(capacity - before)) {
            return false;
        }
        if (capacity < before) {
            held.resize(capacity);
        }
        if (before == 0 && capacity > 0 && !isComplete) {
            held.evictWhenStalled(evict);
        } else if (before > 0 && capacity == 0) {
            held.keep();
        }
        return true;
    }

    void complete() {
        isComplete = true;
        if (held.amount() > 0) {
            held.keep();
        }
    }

    void clear() {
        bytes = NONE;
        from = 0;
        to = 0;
        hold(0);
    }
}
