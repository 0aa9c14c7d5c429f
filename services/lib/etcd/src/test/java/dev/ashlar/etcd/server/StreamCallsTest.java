package dev.ashlar.etcd.server;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.LeaderResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RangeStreamResponse;
import dev.ashlar.etcd.proto.WatchCancelRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

/** Streams of answers, for a client that reads slowly. */
class StreamCallsTest {
    private static final int KEYS = 30;

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private MemoryBackend backend;
    private Streams streams;
    private ReadAnswers client;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend();
        streams = new Streams(backend);
        client = new ReadAnswers(loop);
    }

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private void call(Method method, Message request) {
        loop.runOnContext(now -> {
            StreamCalls.Requests requests =
                    new StreamCalls(vertx, backend, streams).open(method, client.caller(), client);
            requests.receive(request);
            requests.end();
        });
    }

    @Test
    void anObserverSeesEveryLeaderAndAllThatItProclaims() throws Exception {
        call(
                Method.OBSERVE,
                LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build());
        backend.put("other/1", "of another election");
        backend.put("e/1", "first");
        assertThat(leader()).isEqualTo("first");
        backend.put("e/2", "waits");
        backend.put("e/1", "proclaimed");
        backend.put("e/1", "again");
        assertThat(leader()).isEqualTo("proclaimed");
        assertThat(leader()).isEqualTo("again");
        backend.delete("e/1");
        assertThat(leader()).isEqualTo("waits");

        client.leave();

        assertThat(client.awaitEnd()).contains(EtcdError.TIMEOUT);
    }

    @Test
    void anObservationEndsWithItsToken() throws Exception {
        backend.put("e/1", "first");
        call(
                Method.OBSERVE,
                LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build());
        assertThat(leader()).isEqualTo("first");

        backend.removeToken();

        assertThat(client.awaitEnd()).contains(EtcdError.PERMISSION_DENIED);
    }

    /** Regression: a stream renewed 64 leases for each sync, so a slow disk ended the others. */
    @ParameterizedTest
    @CsvSource({"1000, 1000", "3000, 2112"})
    void keepAlivesShareOneSyncAndGetResponsesInOrder(int leases, int inFlight) throws Exception {
        Promise<Void> release = Promise.promise();
        AtomicInteger asked = backend.holdAnswers(release.future());
        CompletableFuture<Integer> askedAtOnce = new CompletableFuture<>();

        loop.runOnContext(now -> {
            StreamCalls.Requests requests =
                    new StreamCalls(vertx, backend, streams).open(Method.LEASE_KEEP_ALIVE, client.caller(), client);
            for (int id = 1; id <= leases; id++) {
                requests.receive(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            }
            requests.end();
            askedAtOnce.complete(asked.get());
            release.complete();
        });

        assertThat(askedAtOnce.get()).isEqualTo(inFlight);
        for (int id = 1; id <= leases; id++) {
            assertThat(LeaseKeepAliveResponse.parseFrom(client.next()).getID()).isEqualTo(id);
        }
        assertThat(backend.load().extraKeepAlives().availablePermits()).isEqualTo(Load.EXTRA_KEEP_ALIVES);
        assertThat(client.awaitEnd()).isEmpty();
    }

    private String leader() throws Exception {
        return LeaderResponse.parseFrom(client.next()).getKv().getValue().toStringUtf8();
    }

    /** Writes between the parts do not show. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, KEYS - 1, KEYS, KEYS + 1})
    void partsOfARangeMakeTheAnswerToTheWholeRequest(long limit) throws Exception {
        String value = "x".repeat(200_000);
        for (int i = 0; i < KEYS; i++) {
            backend.put("key-" + (10 + i), value);
        }
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key-"))
                .setRangeEnd(ByteString.copyFromUtf8("key."))
                .setLimit(limit)
                .build();
        RangeResponse whole = RangeResponse.parseFrom(
                backend.ask(Method.RANGE, request, client.caller()).result());

        call(Method.RANGE_STREAM, request);

        RangeStreamResponse.Builder merged = RangeStreamResponse.newBuilder();
        int parts = 0;
        while (!merged.getRangeResponse().hasHeader()) {
            RangeStreamResponse part = RangeStreamResponse.parseFrom(client.next());
            merged.mergeFrom(part);
            parts++;
            backend.delete("key-20");
            backend.put("key-39", "new");
        }
        assertThat(client.awaitEnd()).isEmpty();
        assertThat(merged.getRangeResponse()).isEqualTo(whole);
        assertThat(parts).isEqualTo(limit == 1 ? 1 : 5);
    }

    /** A client may name what to sort by, and leave out in which direction. */
    @Test
    void aSortedRangeComesInOnePart() throws Exception {
        backend.put("a", "2");
        backend.put("b", "1");

        call(
                Method.RANGE_STREAM,
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("z"))
                        .setSortTarget(SortTarget.VALUE)
                        .build());

        assertThat(RangeStreamResponse.parseFrom(client.next())
                        .getRangeResponse()
                        .getKvsList())
                .extracting(found -> found.getKey().toStringUtf8())
                .containsExactly("b", "a");
        assertThat(client.awaitEnd()).isEmpty();
    }

    @Test
    void partsOfARangeHaveTheOrderOfTheKeysAlone() throws Exception {
        call(
                Method.RANGE_STREAM,
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setSortOrder(SortOrder.DESCEND)
                        .build());

        assertThat(client.awaitEnd()).contains(EtcdError.STREAM_NOT_SORTED);
    }

    @Test
    void aWatchGetsHistoryTogetherAndLaterRevisionsOneByOne() throws Exception {
        backend.put("a", "1");
        backend.put("a", "2");
        watch(WatchCreateRequest.newBuilder().setStartRevision(2));
        assertThat(watched()).containsExactly("1", "2");

        loop.runOnContext(now -> {
            backend.put("a", "3");
            backend.put("a", "4");
        });

        assertThat(watched()).containsExactly("3");
        assertThat(watched()).containsExactly("4");
    }

    @Test
    void aWatchCannotBeginBeforeAllRevisions() throws Exception {
        WatchResponse answer = watch(WatchCreateRequest.newBuilder().setStartRevision(-1));

        assertThat(answer.getCanceled()).isTrue();
        assertThat(answer.getCancelReason()).isEqualTo(EtcdError.COMPACTED.text());
    }

    /** Begins a watch of one key. */
    private WatchResponse watch(WatchCreateRequest.Builder request) throws Exception {
        call(
                Method.WATCH,
                WatchRequest.newBuilder()
                        .setCreateRequest(request.setKey(ByteString.copyFromUtf8("a")))
                        .build());
        WatchResponse answer = WatchResponse.parseFrom(client.next());
        assertThat(answer.getCreated()).isTrue();
        return answer;
    }

    private List<String> watched() throws Exception {
        return WatchResponse.parseFrom(client.next()).getEventsList().stream()
                .map(event -> event.getKv().getValue().toStringUtf8())
                .toList();
    }

    @Test
    void aWatchGoesOnAfterTheLastRequest() throws Exception {
        watch(WatchCreateRequest.newBuilder());

        backend.put("a", "value");

        assertThat(watched()).containsExactly("value");
    }

    /** Regression: a watch that had just begun was told at once, so a new client of Kubernetes got a second bookmark. */
    @Test
    void progressIsToldAfterAWholeIntervalOfSilence() throws Exception {
        watch(WatchCreateRequest.newBuilder().setProgressNotify(true));

        loop.runOnContext(interval -> streams.notifyProgress());
        loop.runOnContext(after -> backend.put("a", "value"));
        assertThat(watched()).containsExactly("value");
        loop.runOnContext(interval -> streams.notifyProgress());
        loop.runOnContext(interval -> streams.notifyProgress());

        WatchResponse progress = WatchResponse.parseFrom(client.next());
        assertThat(progress.getEventsCount()).isZero();
        assertThat(progress.getHeader().getRevision()).isEqualTo(backend.revision());
    }

    @Test
    void aStreamRenewsLeasesWhileOthersUseAllStreamsAndPermits() throws Exception {
        Account account = backend.load().account();
        account.empty(Resource.STREAMS).resize(account.max(Resource.STREAMS));
        backend.load().extraKeepAlives().drainPermits();

        call(
                Method.LEASE_KEEP_ALIVE,
                LeaseKeepAliveRequest.newBuilder().setID(7).build());

        assertThat(LeaseKeepAliveResponse.parseFrom(client.next()).getID()).isEqualTo(7);
    }

    /** jetcd closes a watch in this way. */
    @Test
    void aHalfClosedStreamEndsWithItsLastWatch() throws Exception {
        loop.runOnContext(now -> {
            StreamCalls.Requests requests =
                    new StreamCalls(vertx, backend, streams).open(Method.WATCH, client.caller(), client);
            WatchRequest.Builder request = WatchRequest.newBuilder();
            requests.receive(
                    request.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                            .build());
            requests.receive(request.setCancelRequest(WatchCancelRequest.getDefaultInstance())
                    .build());
            requests.end();
        });

        assertThat(WatchResponse.parseFrom(client.next()).getCreated()).isTrue();
        assertThat(WatchResponse.parseFrom(client.next()).getCanceled()).isTrue();
        assertThat(client.awaitEnd()).isEmpty();
        assertThat(backend.load().account().reserved(Resource.STREAMS)).isZero();
    }
}
