package dev.ashlar.etcd.http;

import java.util.function.Consumer;

import io.netty.buffer.Unpooled;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.memory.Account;

/** A stream of Vert.x's HTTP/2 server, without limits. It exists to measure {@link Http2Stream} against. */
@SuppressWarnings("deprecation")
final class VertxStream extends Http1Exchange implements GrpcStream {
    private final HttpServerRequest call;
    private Consumer<Inbox> reader;

    VertxStream(HttpServerRequest request, Account anonymous) {
        super(request, anonymous);
        this.call = request;
    }

    @Override
    public void read(Consumer<Inbox> taker) {
        boolean isFirst = reader == null;
        reader = taker;
        if (!isFirst) {
            taker.accept(inbox);
            return;
        }
        call.handler(chunk -> {
            var unused = inbox.add(chunk.getByteBuf());
            reader.accept(inbox);
        });
        call.endHandler(end -> {
                    inbox.complete();
                    reader.accept(inbox);
                })
                .resume();
    }

    @Override
    public void begin(HeaderBlock head) {
        set(call.response().headers(), head);
    }

    @Override
    public void write(byte[] part) {
        if (!isOver()) {
            call.response().write(Buffer.buffer(Unpooled.wrappedBuffer(part)));
        }
    }

    @Override
    public void end(HeaderBlock last) {
        if (!isOver()) {
            set(call.response().trailers(), last);
            call.response().end();
        }
    }

    private static void set(MultiMap headers, HeaderBlock block) {
        for (int i = 0; i < block.fields.length; i += 2) {
            if (!block.fields[i].startsWith(":")) {
                headers.set(block.fields[i], block.fields[i + 1]);
            }
        }
    }
}
