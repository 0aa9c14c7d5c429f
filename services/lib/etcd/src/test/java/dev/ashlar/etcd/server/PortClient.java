package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;

import dev.ashlar.common.memory.Budget;

import static org.assertj.core.api.Assertions.assertThat;

/** etcd's port on a loopback socket, with a client for gRPC over HTTP/2 and one for JSON over HTTP/1.1. */
final class PortClient implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PREFIX_BYTES = 5;

    /** The end of each call as the listener has seen it: the method, and the error or {@code OK}. */
    final BlockingQueue<String> ended = new LinkedBlockingQueue<>();

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final HttpClient http2 = vertx.createHttpClient(new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            // So that a stream which is not read holds up no other one.
            .setHttp2ConnectionWindowSize(1 << 30));
    private final HttpClient http1 =
            vertx.createHttpClient(new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(100));
    private final int port;

    /** @param status {@code grpc-status}; empty for JSON */
    record End(int http, String status, String message) {}

    PortClient(MemoryBackend backend) throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        EtcdServer.Settings settings = new EtcdServer.Settings(
                50,
                1,
                request -> request.header("origin").isEmpty(),
                (cluster, sender) -> cluster.equals("foreign") || sender.equals("copy"),
                (call, error, nanos) -> ended.add(call.method().map(Enum::name).orElse("?") + " "
                        + error.map(Enum::name).orElse("OK")),
                Budget.ofHeap());
        HttpServerOptions options = new HttpServerOptions().setHost("127.0.0.1").setPort(port);
        await(EtcdServer.open(vertx, options, caller -> Future.succeededFuture(backend), settings));
    }

    @Override
    public void close() {
        await(vertx.close());
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    static void await(String what, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - began)).as(what).isLessThan(PATIENCE);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "nothing has come");
    }

    static Buffer framed(int compression, byte[] message) {
        return Buffer.buffer()
                .appendByte((byte) compression)
                .appendInt(message.length)
                .appendBytes(message);
    }

    /** @param headers names and values in turn */
    Stream grpc(String path, String... headers) {
        return grpc(HttpMethod.POST, path, headers);
    }

    Stream grpc(HttpMethod method, String path, String... headers) {
        return new Stream(http2, method, path, headers);
    }

    Stream json(String path, String body, String... headers) {
        return new Stream(http1, HttpMethod.POST, path, headers).finish(Buffer.buffer(body));
    }

    /** One call. Its responses are gRPC messages, or lines. */
    final class Stream {
        final BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();

        private final HttpClientRequest request;
        private final CompletableFuture<End> end = new CompletableFuture<>();
        private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
        private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

        private Stream(HttpClient client, HttpMethod method, String path, String... headers) {
            Promise<HttpClientRequest> opened = Promise.promise();
            loop.runOnContext(now -> client.request(method, port, "127.0.0.1", path)
                    .onSuccess(made -> {
                        made.setChunked(true)
                                .putHeader("content-type", client == http2 ? GrpcCodec.TYPE : "text/plain");
                        for (int i = 0; i < headers.length; i += 2) {
                            made.putHeader(headers[i], headers[i + 1]);
                        }
                        made.exceptionHandler(reset -> {});
                        made.response().onSuccess(head -> read(head, client == http2));
                    })
                    .onComplete(opened));
            request = await(opened.future());
        }

        private void read(HttpClientResponse head, boolean isGrpc) {
            head.handler(chunk -> {
                for (byte one : chunk.getBytes()) {
                    if (isGrpc) {
                        addToMessage(one);
                    } else if (one == '\n') {
                        endResponse();
                    } else {
                        unfinished.write(one);
                    }
                }
            });
            head.exceptionHandler(end::completeExceptionally).endHandler(all -> {
                if (!isGrpc) {
                    endResponse();
                }
                end.complete(new End(head.statusCode(), field(head, "grpc-status"), field(head, "grpc-message")));
            });
        }

        private void addToMessage(byte one) {
            if (prefix.hasRemaining()) {
                prefix.put(one);
            } else {
                unfinished.write(one);
            }
            if (!prefix.hasRemaining() && unfinished.size() == prefix.getInt(1)) {
                prefix.clear();
                endResponse();
            }
        }

        private void endResponse() {
            responses.add(unfinished.toByteArray());
            unfinished.reset();
        }

        private static String field(HttpClientResponse head, String name) {
            return Objects.requireNonNullElse(
                    head.getHeader(name), Objects.requireNonNullElse(head.getTrailer(name), ""));
        }

        private Stream onLoop(Runnable step) {
            CompletableFuture.runAsync(step, task -> loop.runOnContext(now -> task.run()))
                    .join();
            return this;
        }

        Stream send(Message... requests) {
            Buffer all = Buffer.buffer();
            for (Message one : requests) {
                all.appendBuffer(framed(0, one.toByteArray()));
            }
            return onLoop(() -> request.write(all));
        }

        Stream finish(Message only) {
            return finish(framed(0, only.toByteArray()));
        }

        Stream finish(Buffer rest) {
            return onLoop(() -> request.end(rest));
        }

        /** Stops reading. The response must have begun. */
        void pause() {
            onLoop(() -> request.response().result().pause());
        }

        void resume() {
            onLoop(() -> request.response().result().resume());
        }

        void cancel() {
            onLoop(request::reset);
        }

        byte[] next() throws InterruptedException {
            return PortClient.next(responses);
        }

        End awaitEnd() {
            return end.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        }
    }
}
