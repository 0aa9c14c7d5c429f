package dev.ashlar.etcd.http;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;

import dev.ashlar.common.memory.Budget;

/** Client of an {@link Http2Connection} in memory. Netty writes and reads its frames, and the test chooses each of them. */
final class FrameClient {
    final List<Http2Stream> streams = new ArrayList<>();
    /** The payload of all DATA frames of the server. */
    final ByteArrayOutputStream data = new ByteArrayOutputStream();

    /** The sizes to which the server has limited the HPACK table. */
    final List<Long> headerTableLimits = new ArrayList<>();

    final Http2Connection connection;
    final EmbeddedChannel server;

    private final EmbeddedChannel encoded = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final ChannelHandlerContext out = encoded.pipeline().firstContext();
    private final DefaultHttp2FrameWriter writer = new DefaultHttp2FrameWriter();
    private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader();

    FrameClient(Budget budget) {
        connection = new Http2Connection(
                Runnable::run,
                authority -> Origin.of("127.0.0.1", Optional.empty(), authority),
                budget,
                stream -> streams.add((Http2Stream) stream));
        server = new EmbeddedChannel(connection);
        received();
    }

    static Http2Headers request() {
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("team:2379")
                .path("/call?query");
    }

    FrameClient headers(int id, Http2Headers headers, boolean last) {
        var unused = writer.writeHeaders(out, id, headers, 0, last, out.newPromise());
        return this;
    }

    /** Opens a stream whose request has no body. */
    Http2Stream open(int id) {
        headers(id, request(), true).send();
        return streams.getLast();
    }

    FrameClient data(int id, byte[] bytes, int padding, boolean last) {
        var unused = writer.writeData(out, id, Unpooled.wrappedBuffer(bytes), padding, last, out.newPromise());
        return this;
    }

    FrameClient window(int id, int increment) {
        var unused = writer.writeWindowUpdate(out, id, increment, out.newPromise());
        return this;
    }

    FrameClient streamWindows(int size) {
        var unused = writer.writeSettings(out, new Http2Settings().initialWindowSize(size), out.newPromise());
        return this;
    }

    FrameClient cancel(int id) {
        var unused = writer.writeRstStream(out, id, Http2Error.CANCEL.code(), out.newPromise());
        return this;
    }

    FrameClient ping(long payload) {
        var unused = writer.writePing(out, false, payload, out.newPromise());
        return this;
    }

    /** Takes the bytes of the frames that were not sent yet. */
    byte[] bytes() {
        encoded.flushOutbound();
        return drain(encoded);
    }

    private static byte[] drain(EmbeddedChannel channel) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ByteBuf part; (part = channel.readOutbound()) != null; part.release()) {
            all.writeBytes(ByteBufUtil.getBytes(part));
        }
        return all.toByteArray();
    }

    FrameClient send() {
        server.writeInbound(Unpooled.wrappedBuffer(bytes()));
        return this;
    }

    /** The frames that the server has sent since the last call, in words. */
    List<String> received() {
        server.runPendingTasks();
        Listener frames = new Listener();
        try {
            reader.readFrame(out, Unpooled.wrappedBuffer(drain(server)), frames);
        } catch (Http2Exception broken) {
            throw new AssertionError("the server has sent a broken frame", broken);
        }
        return frames.seen;
    }

    /** Releases the frames that a test has not read, so that Netty reports only the leaks of the server. */
    void close() {
        server.finishAndReleaseAll();
        encoded.finishAndReleaseAll();
    }

    private final class Listener extends Http2FrameAdapter {
        private final List<String> seen = new ArrayList<>();

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf bytes, int padding, boolean last) {
            seen.add(id + " data " + bytes.readableBytes() + (last ? " end" : ""));
            data.writeBytes(ByteBufUtil.getBytes(bytes));
            return 0;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean last) {
            StringBuilder line = new StringBuilder().append(id);
            headers.forEach(header ->
                    line.append(' ').append(header.getKey()).append('=').append(header.getValue()));
            seen.add(line + (last ? " end" : ""));
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long code) {
            seen.add(id + " reset " + Http2Error.valueOf(code));
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) {
            seen.add(id + " window " + increment);
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
            if (settings.headerTableSize() != null) {
                headerTableLimits.add(settings.headerTableSize());
            }
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext context, long payload) {
            seen.add("pong " + payload);
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext context, int last, long code, ByteBuf text) {
            seen.add("go away after " + last + " " + Http2Error.valueOf(code));
        }
    }
}
