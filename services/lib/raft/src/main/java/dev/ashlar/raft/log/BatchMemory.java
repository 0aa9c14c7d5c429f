package dev.ashlar.raft.log;

import java.nio.ByteBuffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Off-heap memory of a batch. The size is a power of two, so that a few blocks serve batches of all sizes again and
 * again. All but the smallest blocks are freed when they are closed: if they were left to the garbage collector, a few
 * of them would use up the direct memory that the JVM permits.
 */
final class BatchMemory implements AutoCloseable {
    private static final int BYTES_MIN = 64 << 10;

    /** Size of the largest block that is kept for later batches. */
    private static final int KEPT_BYTES_MAX = 8 << 20;

    final ByteBuffer buffer;
    private final Runnable free;

    private BatchMemory(ByteBuffer buffer, Runnable free) {
        this.buffer = buffer;
        this.free = free;
    }

    static BatchMemory ofAtLeast(int bytes) {
        int size = Math.max(BYTES_MIN, Integer.highestOneBit(bytes - 1) << 1);
        if (size == BYTES_MIN) {
            return new BatchMemory(ByteBuffer.allocateDirect(size), () -> {});
        }
        ByteBuf large = Unpooled.directBuffer(size, size);
        return new BatchMemory(large.nioBuffer(0, size), large::release);
    }

    /** Whether the block is worth keeping for a later batch. */
    boolean isReusable() {
        return buffer.capacity() <= KEPT_BYTES_MAX;
    }

    /** Frees the block. Nobody may read or write it afterwards. */
    @Override
    public void close() {
        free.run();
    }
}
