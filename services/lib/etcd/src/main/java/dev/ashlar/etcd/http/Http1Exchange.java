package dev.ashlar.etcd.http;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;

/** A request of HTTP/1.1. */
final class Http1Exchange implements Exchange {
    /** What an unread answer costs beside its body, so that masses of short ones count, too. */
    private static final int ANSWER_OVERHEAD_BYTES = 1 << 10;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final HeldBytes.Claim heldRequest;
    private final HeldBytes.Claim heldAnswer;
    private final Promise<Void> gone = Promise.promise();

    Http1Exchange(HttpServerRequest request, PortMemory memory) {
        Channel channel = ((ConnectionBase) request.connection()).channel();
        this.heldRequest = memory.requests().claim(channel.eventLoop(), () -> abort(channel));
        this.heldAnswer = memory.answers().claim(channel.eventLoop(), () -> abort(channel));
        this.request = request;
        this.response = request.response().closeHandler(closed -> {
            heldRequest.set(0);
            gone.tryComplete();
        });
    }

    @Override
    public String method() {
        return request.method().name();
    }

    @Override
    public String path() {
        return Objects.requireNonNullElse(request.path(), "");
    }

    @Override
    public String header(String name) {
        return Objects.requireNonNullElse(request.getHeader(name), "");
    }

    @Override
    public Origin origin() {
        return Origin.of(
                request.remoteAddress().hostAddress(),
                request.isSSL() ? Optional.of(request.sslSession()) : Optional.empty(),
                header("host"));
    }

    @Override
    public Future<Void> gone() {
        return gone.future();
    }

    @Override
    public void hold() {
        request.pause();
    }

    @Override
    public void read(int bytesMax, Consumer<byte[]> whole, Runnable tooLong) {
        Buffer body = Buffer.buffer();
        request.handler(chunk -> {
            if (body.length() + chunk.length() > bytesMax) {
                request.handler(rest -> {}).endHandler(end -> {});
                response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
                heldRequest.set(0);
                tooLong.run();
            } else {
                body.appendBuffer(chunk);
                heldRequest.set(body.length());
            }
        });
        request.endHandler(end -> {
                    heldRequest.set(0);
                    whole.accept(body.getBytes());
                })
                .resume();
    }

    private boolean isOver() {
        return response.closed() || response.ended();
    }

    @Override
    public void answer(int status, String contentType, byte[] body) {
        if (!isOver()) {
            Future<Void> sent = response.setStatusCode(status)
                    .putHeader(HttpHeaders.CONTENT_TYPE, contentType)
                    .end(Buffer.buffer(body));
            holdUntil(sent, body);
            // A body that nobody has read would stand before the next request.
            if (!request.isEnded()) {
                request.resume();
            }
        }
    }

    @Override
    public void begin(String contentType) {
        if (!isOver()) {
            response.setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, contentType);
        }
    }

    @Override
    public void write(byte[] part) {
        if (!isOver()) {
            holdUntil(response.write(Buffer.buffer(part)), part);
        }
    }

    @Override
    public void end() {
        if (!isOver()) {
            response.end();
        }
    }

    private void holdUntil(Future<Void> sent, byte[] part) {
        if (!sent.isComplete()) {
            int bytes = part.length + ANSWER_OVERHEAD_BYTES;
            heldAnswer.add(bytes);
            sent.onComplete(ended -> heldAnswer.add(-bytes));
        }
    }

    /** Closes the socket at once. The handlers of Vert.x and of TLS would first wait for the client to read. */
    private static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var unused = first.close();
        }
    }

    @Override
    public boolean isFull() {
        return !isOver() && response.writeQueueFull();
    }

    @Override
    public void whenRead(Runnable task) {
        if (!isOver()) {
            response.drainHandler(drained -> task.run());
        }
    }
}
