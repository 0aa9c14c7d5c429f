package dev.ashlar.access.load;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequestDecoder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionGuardTest {
    /** Regression: a client could leak 64 KiB with each connection, on every HTTP port without TLS. */
    @ParameterizedTest(name = "the port detects HTTP/2: {0}")
    @ValueSource(booleans = {false, true})
    void aBodyThatTheServerDiscardsHoldsNoPooledMemory(boolean detectsHttp2) {
        EmbeddedChannel channel = new EmbeddedChannel();
        if (detectsHttp2) {
            channel.pipeline().addLast(new LateDecoder());
        } else {
            channel.pipeline().addLast("httpDecoder", new HttpRequestDecoder());
        }
        new ConnectionGuard().postInitializeServerChildChannel(channel);
        List<ByteBuf> reads = List.of(
                pooled("GET / HTTP/1.1\r\nConnection: close\r\n\r\nPUT / HTTP/1.1\r\nContent-Length: 6\r\n\r\nab"),
                pooled("cd"),
                pooled("ef"));

        reads.forEach(channel::writeInbound);

        assertThat(reads).extracting(ByteBuf::refCnt).containsOnly(0);
        assertThat(channel.inboundMessages())
                .filteredOn(HttpContent.class::isInstance)
                .extracting(part -> ((HttpContent) part).content().toString(StandardCharsets.US_ASCII))
                .containsExactly("", "ab", "cd", "ef");
    }

    private static ByteBuf pooled(String text) {
        return PooledByteBufAllocator.DEFAULT.buffer().writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Adds the decoder during the first read, as Vert.x does on a port that also accepts HTTP/2. */
    private static final class LateDecoder extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.pipeline().replace(this, "httpDecoder", new HttpRequestDecoder());
            context.fireChannelRead(message);
        }
    }
}
