package dev.ashlar.etcd.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.server.PortClient.End;
import dev.ashlar.etcd.server.PortClient.Stream;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Ranges that a store refuses to build in memory. The keys fill three parts. */
class LargeRangeTest {
    private static final String RANGE = "/etcdserverpb.KV/Range";
    private static final String JSON_RANGE = "/v3/kv/range";
    private static final String JSON_ALL = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";
    private static final int KEYS = 1_500;
    private static final int PARTS = 3;

    private MemoryBackend backend;
    private PortClient client;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend();
        client = new PortClient(backend);
        Random random = new Random(1);
        for (int i = 0; i < 2 * KEYS; i++) {
            int key = i < KEYS ? i * 7 % KEYS : random.nextInt(KEYS);
            backend.put("k" + key, i + "v".repeat(key % 2 == 0 ? 10 : 3_300));
        }
        backend.limitLists(1_000);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    static List<RangeRequest.Builder> requests() {
        return List.of(
                all(),
                all().setKeysOnly(true),
                all().setLimit(KEYS - 1),
                all().setLimit(KEYS),
                all().setRevision(KEYS - 100),
                all().setMinModRevision(KEYS),
                all().setMaxCreateRevision(1_000).setLimit(900),
                all().setSortOrder(SortOrder.DESCEND),
                all().setSortTarget(SortTarget.VERSION).setSortOrder(SortOrder.DESCEND),
                all().setSortTarget(SortTarget.MOD).setLimit(700).setMinCreateRevision(100),
                all().setSortTarget(SortTarget.CREATE).setKeysOnly(true).setRevision(KEYS));
    }

    private byte[] inOnePiece(RangeRequest.Builder request) {
        Applied whole = backend.run(request.build());
        return Answers.encode(backend.header(whole.revision()), whole).toByteArray();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void theResponseIsThatOfOneReadWhileKeysChange(RangeRequest.Builder request) throws Exception {
        byte[] expected = inOnePiece(request);
        AtomicInteger parts = new AtomicInteger();
        backend.afterPart(() -> {
            int part = parts.incrementAndGet();
            backend.put("k99" + part, "changed");
            backend.put("k99/" + part, "new");
            backend.delete("k98" + part);
        });

        Stream call = client.grpc(RANGE).finish(request.build());

        assertThat(call.next()).isEqualTo(expected);
        assertThat(call.awaitEnd()).isEqualTo(new End(200, "0", ""));
        assertThat(parts).hasPositiveValue();
        assertThat(PortClient.next(client.ended)).isEqualTo("RANGE OK");
        awaitRelease();
    }

    @Test
    void theGatewaySendsOneJsonObject() throws Exception {
        String expected = Json.write(inOnePiece(all()), RangeResponse.getDefaultInstance());

        Stream call = client.json(JSON_RANGE, JSON_ALL);

        assertThat(new String(call.next(), StandardCharsets.UTF_8)).isEqualTo(expected);
        assertThat(call.awaitEnd().http()).isEqualTo(200);
        awaitRelease();
    }

    @Test
    void sortingByValueStaysRefused() {
        Stream call =
                client.grpc(RANGE).finish(all().setSortTarget(SortTarget.VALUE).build());

        assertThat(call.awaitEnd()).isEqualTo(CallTest.failed(EtcdError.ANSWER_TOO_LARGE));
    }

    @Test
    void aCompactionBeforeTheResponseAsksForARetry() {
        compactAfterPart(1);

        assertThat(client.grpc(RANGE).finish(all().build()).awaitEnd())
                .isEqualTo(CallTest.failed(EtcdError.RANGE_INTERRUPTED));
    }

    @Test
    void aCompactionOfTheRequestedRevisionIsReportedAsSuch() {
        RangeRequest request = all().setRevision(backend.revision()).build();
        compactAfterPart(1);

        assertThat(client.grpc(RANGE).finish(request).awaitEnd()).isEqualTo(CallTest.failed(EtcdError.COMPACTED));
    }

    @Test
    void aResponseThatCannotBeFinishedIsAborted() throws Exception {
        compactAfterPart(PARTS + 1);
        Stream grpc = client.grpc(RANGE).finish(all().build());

        assertThatThrownBy(grpc::awaitEnd).hasMessageContaining("Stream reset: 7");
        assertThat(grpc.responses).isEmpty();
        assertThat(PortClient.next(client.ended)).isEqualTo("RANGE RANGE_INTERRUPTED");

        compactAfterPart(PARTS + 1);
        Stream json = client.json(JSON_RANGE, JSON_ALL);

        assertThatThrownBy(json::awaitEnd).hasMessageContaining("Connection");
        assertThat(json.responses).isEmpty();
        awaitRelease();
    }

    @Test
    void aClientThatStopsReadingGetsNoFurtherPartAndLosesItsCall() {
        Vertx vertx = Vertx.vertx();
        Context loop = vertx.getOrCreateContext();
        ReadAnswers stalled = new ReadAnswers(loop);
        AtomicInteger parts = new AtomicInteger();
        backend.afterPart(parts::incrementAndGet);
        RangeRequest request = all().setSortTarget(SortTarget.MOD).build();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        loop.runOnContext(_ -> new LargeRange(vertx, backend, stalled.caller(), request, stalled, 1)
                .run()
                .onComplete(ended -> failure.complete(ended.cause())));

        assertThat(failure.join()).hasMessage(EtcdError.TIMEOUT.text());
        assertThat(parts).hasValue(PARTS);
        assertThat(backend.holdAnswers(Future.succeededFuture()))
                .as("reads of values")
                .hasValue(1);
        awaitRelease();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private void compactAfterPart(int number) {
        AtomicInteger parts = new AtomicInteger();
        backend.afterPart(() -> {
            if (parts.incrementAndGet() == number) {
                backend.put("other", "value");
                backend.run(CompactionRequest.newBuilder()
                        .setRevision(backend.revision())
                        .build());
            }
        });
    }

    private void awaitRelease() {
        PortClient.await(
                "all memory to be released", () -> backend.load().account().reserved(Resource.RESPONSE_BYTES) == 0);
    }
}
