package dev.ashlar.etcd.http;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * Allocator for connections with TLS. The JDK's ciphers work on arrays, so I/O buffers are on the heap, as with Vert.x's own
 * allocator. That one does not pool them, which makes each response garbage twice more: as plaintext and as records.
 */
final class TlsBuffers extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
        return PooledByteBufAllocator.DEFAULT.heapBuffer(capacity, capacityMax);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(capacity, capacityMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return PooledByteBufAllocator.DEFAULT.isDirectBufferPooled();
    }

    @Override
    public ByteBuf ioBuffer(int capacity) {
        return heapBuffer(capacity);
    }
}
