package dev.ashlar.access.load;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/**
 * Allocator of pooled heap buffers for TLS connections. The JDK's {@code SSLEngine} needs a 16 KiB buffer for each
 * record that it writes, however short, and Vert.x's allocator creates a new one each time. Vert.x's own pooling option
 * is no help: it reads into direct buffers, which the JDK's ciphers copy to new arrays.
 */
final class TlsBuffers extends AbstractByteBufAllocator {
    private TlsBuffers() {}

    /**
     * Switches a new connection to pooled heap buffers if it uses TLS, which avoids allocating a new 16 KiB buffer for
     * every TLS record. The check is deferred to the first read, since Vert.x may add its TLS handler after this call.
     */
    static void install(Channel channel) {
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (context.pipeline().get(SslHandler.class) != null) {
                    channel.config().setAllocator(new TlsBuffers());
                }
                context.pipeline().remove(this);
                context.fireChannelRead(message);
            }
        });
    }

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
