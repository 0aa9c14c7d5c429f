package dev.ashlar.etcd.http;

import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/** A request of HTTP/1.1. */
final class Http1Exchange implements Exchange {
    /** A long response is written in slices, since only the end of a write shows that the client still reads. */
    private static final int SLICE_BYTES = 128 << 10;

    /** What Netty and Vert.x read ahead for a request that is paused. */
    private static final int READ_AHEAD_BYTES = 128 << 10;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Channel channel;
    private final BodyMemory bodyMemory;
    private final Inbox inbox;
    private final Unsent memory;
    private final Promise<Void> gone = Promise.promise();
    private Account account;
    private Runnable noRoom = this::abort;

    Http1Exchange(HttpServerRequest request, Account anonymous) {
        this.request = request;
        this.channel = ((ConnectionBase) request.connection()).channel();
        this.account = anonymous;
        this.bodyMemory = new BodyMemory(anonymous, new Backpressure());
        this.inbox = new Inbox(bodyMemory);
        this.memory = new Unsent(anonymous, this::abort);
        this.response = request.response().closeHandler(closed -> {
            inbox.clear();
            gone.tryComplete();
        });
    }

    @Override
    public Account account() {
        return account;
    }

    @Override
    public void charge(Account payer, Runnable refuse) {
        account = payer;
        noRoom = refuse;
        bodyMemory.charge(payer);
        memory.charge(payer);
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
    public String query() {
        return Objects.requireNonNullElse(request.query(), "");
    }

    @Override
    public String header(String name) {
        return Objects.requireNonNullElse(request.getHeader(name), "");
    }

    @Override
    public Origin origin() {
        return Origin.of(request.remoteAddress().hostAddress(), CertificateNames.of(channel), header("host"));
    }

    @Override
    public Future<Void> gone() {
        return gone.future();
    }

    @Override
    public Reservation takeBodyMemory() {
        return bodyMemory.take();
    }

    @Override
    public void hold() {
        request.pause();
    }

    @Override
    public void read(int bytesMax, Consumer<byte[]> whole, Runnable tooLong) {
        request.handler(chunk -> {
            if (inbox.size() + chunk.length() > bytesMax) {
                refuse(tooLong);
            } else if (!inbox.add(Unpooled.wrappedBuffer(chunk.getBytes()))) {
                refuse(noRoom);
            } else {
                reserve(bytesMax);
            }
        });
        request.endHandler(end -> {
            whole.accept(inbox.take(0, inbox.size()));
            inbox.clear();
        });
        request.resume();
    }

    private void reserve(int bytesMax) {
        if (bodyMemory.expected() == 0) {
            inbox.expectBody(header("content-length"), bytesMax);
        }
        if (!inbox.settle()) {
            refuse(noRoom);
        }
    }

    private void refuse(Runnable refusal) {
        dropBody();
        response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        refusal.run();
    }

    private void dropBody() {
        if (!request.isEnded()) {
            request.handler(rest -> {}).endHandler(end -> {}).resume();
        }
        inbox.clear();
    }

    private boolean isOver() {
        return response.closed() || response.ended();
    }

    @Override
    public void answer(int status, String contentType, byte[] body) {
        if (!isOver()) {
            // Short responses are not reserved in advance, so a client that reads none must not pipeline more and more.
            if (!channel.isWritable() && !account.hasRoom(Resource.RESPONSE_BYTES)) {
                abort();
                return;
            }
            response.setStatusCode(status).putHeader(HttpHeaders.CONTENT_TYPE, contentType);
            if (body.length <= SLICE_BYTES) {
                holdUntil(response.end(Buffer.buffer(body)), body.length);
            } else {
                response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length));
                write(body);
                response.end();
            }
            // A body that nobody has read would stand before the next request.
            dropBody();
        }
    }

    @Override
    public void begin(String contentType) {
        if (!isOver()) {
            response.setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, contentType);
        }
    }

    @Override
    public void begin(String contentType, long length) {
        if (!isOver()) {
            response.putHeader(HttpHeaders.CONTENT_TYPE, contentType)
                    .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(length));
        }
    }

    @Override
    public void write(byte[] part) {
        for (int from = 0; from < part.length && !isOver(); from += SLICE_BYTES) {
            int length = Math.min(SLICE_BYTES, part.length - from);
            holdUntil(response.write(Buffer.buffer(length).appendBytes(part, from, length)), length);
        }
    }

    /** Netty copies what it cannot send at once, so each client of HTTP/1.1 pays for a copy of its own. */
    @Override
    public void writeShared(byte[] part, Runnable done) {
        write(part);
        done.run();
    }

    @Override
    public void end() {
        if (!isOver()) {
            response.end();
        }
    }

    private void holdUntil(Future<Void> sent, int length) {
        if (!sent.isComplete()) {
            int bytes = length + Unsent.PART_OVERHEAD_BYTES;
            memory.add(bytes);
            sent.onComplete(ended -> {
                memory.progressed();
                memory.remove(bytes);
            });
        }
    }

    @Override
    public void abort() {
        HttpPort.abort(channel);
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

    /** Backpressure by TCP. */
    private final class Backpressure implements BodyMemory.Source {
        @Override
        public void later(Runnable task) {
            ((ConnectionBase) request.connection()).getContext().runOnContext(now -> task.run());
        }

        @Override
        public ScheduledExecutorService timers() {
            return channel.eventLoop();
        }

        @Override
        public long receivedBytes() {
            return request.bytesRead();
        }

        @Override
        public int pause() {
            request.pause();
            return READ_AHEAD_BYTES;
        }

        @Override
        public void resume() {
            inbox.settle();
            request.resume();
        }

        @Override
        public void refuse() {
            Http1Exchange.this.refuse(noRoom);
        }

        @Override
        public void evict() {
            abort();
        }
    }
}
