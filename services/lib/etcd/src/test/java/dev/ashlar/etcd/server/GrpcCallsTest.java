package dev.ashlar.etcd.server;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.Objects;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.SnapshotResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

import static org.assertj.core.api.Assertions.assertThat;

/** Calls over a socket, by the HTTP/2 client of Vert.x. */
class GrpcCallsTest {
    private static final String PUT = "/etcdserverpb.KV/Put";

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final HttpClient client = vertx.createHttpClient(
            new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    private MemoryBackend backend;
    private volatile Supplier<Backend> keyspace = () -> backend;
    private int port;

    /** @param error text of gRPC's status; empty for success */
    private record Answer(Buffer body, String error) {}

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend();
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        HttpServerOptions options = new HttpServerOptions().setHost("127.0.0.1").setPort(port);
        // The keyspace is found a moment later, so that the body has to wait for it.
        await(EtcdServer.open(vertx, options, caller -> vertx.timer(1).map(later -> keyspace.get()), 1_000, 1));
    }

    @AfterEach
    void close() {
        await(vertx.close());
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private Answer call(String path, String type, Buffer body) {
        Promise<Answer> answer = Promise.promise();
        loop.runOnContext(now -> client.request(HttpMethod.POST, port, "127.0.0.1", path)
                .compose(request -> request.putHeader("content-type", type).send(body))
                .compose(head -> head.body()
                        .map(whole -> new Answer(
                                whole,
                                Objects.requireNonNullElse(head.getHeader("grpc-message"), "")
                                        + Objects.requireNonNullElse(head.getTrailer("grpc-message"), ""))))
                .onComplete(answer));
        return await(answer.future());
    }

    private String error(String path, Buffer body) {
        return call(path, GrpcCodec.TYPE, body).error();
    }

    private static Buffer message(byte[] bytes) {
        return Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes);
    }

    private static Buffer put(int valueBytes) {
        return message(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build()
                .toByteArray());
    }

    @Test
    void aCallWithOneRequestTakesNoSecondOne() {
        assertThat(error(PUT, put(1 << 20).appendBuffer(put(1)))).isEmpty();

        assertThat(backend.revision()).isEqualTo(2);
    }

    @Test
    void whatIsNoRequestIsRefusedAndChangesNothing() {
        assertThat(error(PUT, Buffer.buffer())).isEqualTo(EtcdError.NOT_A_REQUEST.text());
        assertThat(error(PUT, put(9).getBuffer(0, 12))).isEqualTo(EtcdError.NOT_A_REQUEST.text());
        assertThat(error(PUT, message(new byte[] {-1}))).isEqualTo(EtcdError.NOT_A_REQUEST.text());
        assertThat(error(PUT, put(1).setByte(0, (byte) 1))).isEqualTo(EtcdError.COMPRESSED.text());
        assertThat(error(PUT, put(1).setInt(1, -1))).isEqualTo(EtcdError.MESSAGE_TOO_LARGE.text());
        assertThat(error("/etcdserverpb.KV/Other", put(1))).isEqualTo(EtcdError.NOT_SERVED.text());

        assertThat(backend.revision()).isEqualTo(1);
    }

    @Test
    void aRefusalThatQuotesTheRequestIsPercentEncodedForGrpcAlone() {
        keyspace = () -> {
            throw EtcdError.NO_KEYSPACE.exception(EtcdException.quoted("100%\u00e4\""));
        };

        assertThat(error(PUT, put(1))).endsWith(". '100%25%C3%A4\"'");
        assertThat(call("/v3/kv/put", "application/json", Buffer.buffer("{}"))
                        .body()
                        .toJsonObject()
                        .getString("message"))
                .endsWith(". '100%\u00e4\"'");
    }

    @Test
    void theJsonGatewayAnswersOnTheSameConnection() {
        assertThat(error(PUT, put(3))).isEmpty();

        Answer answer = call("/v3/kv/range", "application/json", Buffer.buffer("{\"key\":\"a2V5\"}"));

        assertThat(answer.body().toString()).contains("\"value\":\"AAAA\"");
    }

    @Test
    void aSnapshotThatIsLargerThanEveryWindowComesWhole() throws IOException {
        String value = "0123456789".repeat(100_000);
        backend.put("key", value);

        Answer answer = call("/etcdserverpb.Maintenance/Snapshot", GrpcCodec.TYPE, message(new byte[0]));

        ByteString file = ByteString.EMPTY;
        for (int from = 0, end; from < answer.body().length(); from = end) {
            end = from + 5 + answer.body().getInt(from + 1);
            file = file.concat(SnapshotResponse.parseFrom(answer.body().getBytes(from + 5, end))
                    .getBlob());
        }
        assertThat(answer.error()).isEmpty();
        assertThat(file.toStringUtf8()).isEqualTo(value);
    }
}
