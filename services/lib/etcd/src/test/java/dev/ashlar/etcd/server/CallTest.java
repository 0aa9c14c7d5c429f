package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.zip.GZIPOutputStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.HealthCheckRequest;
import dev.ashlar.etcd.proto.HealthCheckResponse;
import dev.ashlar.etcd.proto.HealthCheckResponse.ServingStatus;
import dev.ashlar.etcd.proto.HealthListResponse;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LockRequest;
import dev.ashlar.etcd.proto.LockResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.UnlockRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.server.PortClient.End;
import dev.ashlar.etcd.server.PortClient.Stream;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

/** The rules for all calls, and the two protocols, over a socket. */
class CallTest {
    private static final String PUT = "/etcdserverpb.KV/Put";
    private static final String WATCH = "/etcdserverpb.Watch/Watch";
    private static final String LOCK = "/v3lockpb.Lock/Lock";
    private static final String KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive";
    private static final String HEALTH = "/grpc.health.v1.Health/";
    private static final String[] HAS_LEADER = {"hasleader", "true"};
    private static final End OK = new End(200, "0", "");
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final Message A_PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final Message A_LOCK = LockRequest.newBuilder().setName(KEY).build();
    private static final Message A_WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();

    private MemoryBackend backend;
    private PortClient client;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend();
        client = new PortClient(backend);
    }

    @AfterEach
    void close() {
        client.close();
    }

    static End failed(EtcdError error) {
        return new End(200, Integer.toString(error.code().number()), error.text());
    }

    private static String text(Stream json) throws InterruptedException {
        return new String(json.next(), StandardCharsets.UTF_8);
    }

    @Test
    void aCallForAnotherClusterIsRefusedBeforeItIsExecuted() {
        String put = "{\"key\": \"YQ==\"}";
        long revision = backend.revision();

        assertThat(client.json("/v3/kv/put", put, "Ashlar-Cluster", "foreign")
                        .awaitEnd()
                        .http())
                .isEqualTo(503);
        assertThat(client.grpc(PUT, "ashlar-cluster", "foreign")
                        .finish(A_PUT)
                        .awaitEnd()
                        .message())
                .contains("another cluster");
        assertThat(client.json("/v3/kv/put", put, "Ashlar-Cluster", "own", "Ashlar-Sender", "copy")
                        .awaitEnd()
                        .http())
                .isEqualTo(503);
        assertThat(backend.revision()).isEqualTo(revision);
        assertThat(client.json("/v3/kv/put", put, "Ashlar-Cluster", "own")
                        .awaitEnd()
                        .http())
                .isEqualTo(200);
    }

    @Test
    void onlyCallsThatRequireALeaderAreToldThatThereIsNone() throws Exception {
        Stream plain = client.grpc(WATCH).send(A_WATCH);
        Stream strict = client.grpc(WATCH, HAS_LEADER).send(A_WATCH);
        Stream json =
                client.json("/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}", "Grpc-Metadata-hasleader", "true");
        Stream keepAlive = client.grpc(KEEP_ALIVE, HAS_LEADER).send(LeaseKeepAliveRequest.getDefaultInstance());
        Stream observe = client.grpc("/v3electionpb.Election/Observe", HAS_LEADER)
                .finish(LeaderRequest.newBuilder().setName(KEY).build());
        plain.next();
        strict.next();
        json.next();
        keepAlive.next();

        backend.hasLeader(false);

        assertThat(strict.awaitEnd()).isEqualTo(failed(EtcdError.NO_LEADER));
        assertThat(keepAlive.awaitEnd()).isEqualTo(failed(EtcdError.NO_LEADER));
        assertThat(observe.awaitEnd()).isEqualTo(failed(EtcdError.NO_LEADER));
        assertThat(text(json)).contains(EtcdError.NO_LEADER.text());
        assertThat(client.grpc(PUT, HAS_LEADER).finish(A_PUT).awaitEnd()).isEqualTo(failed(EtcdError.NO_LEADER));
        assertThat(client.grpc(PUT).finish(A_PUT).awaitEnd()).isEqualTo(failed(EtcdError.LEADER_UNREACHABLE));
        assertThat(client.grpc(KEEP_ALIVE)
                        .send(LeaseKeepAliveRequest.getDefaultInstance())
                        .awaitEnd())
                .isEqualTo(failed(EtcdError.LEADER_UNREACHABLE));
        Stream late = client.grpc(WATCH).send(A_WATCH);
        assertThat(WatchResponse.parseFrom(late.next()).getCreated()).isTrue();

        backend.hasLeader(true);
        backend.put("key", "again");

        assertThat(WatchResponse.parseFrom(plain.next()).getEventsCount()).isEqualTo(1);
        assertThat(WatchResponse.parseFrom(late.next()).getEventsCount()).isEqualTo(1);
    }

    @Test
    void theWaitForALockOutlastsTheLeader() throws Exception {
        ByteString held =
                LockResponse.parseFrom(client.grpc(LOCK).finish(A_LOCK).next()).getKey();
        Stream waiter = client.grpc(LOCK).finish(A_LOCK);
        PortClient.await("the waiter's watch", () -> backend.load().watches() == 1);

        backend.hasLeader(false);
        int checks = backend.problemChecks();
        PortClient.await("the waiter to notice", () -> backend.problemChecks() > checks);
        backend.hasLeader(true);
        client.grpc("/v3lockpb.Lock/Unlock")
                .finish(UnlockRequest.newBuilder().setKey(held).build());

        assertThat(waiter.awaitEnd()).isEqualTo(OK);
    }

    @Test
    void aDeadlineEndsTheCallAndItsWork() throws Exception {
        assertThat(client.grpc(LOCK, "grpc-timeout", "1H").finish(A_LOCK).awaitEnd())
                .isEqualTo(OK);

        Stream lock = client.grpc(LOCK, "grpc-timeout", "300m").finish(A_LOCK);
        Stream watch = client.grpc(WATCH, "grpc-timeout", "300000u").send(A_WATCH);

        assertThat(lock.awaitEnd()).isEqualTo(failed(EtcdError.DEADLINE_EXCEEDED));
        assertThat(watch.awaitEnd()).isEqualTo(failed(EtcdError.DEADLINE_EXCEEDED));
        PortClient.await("the watches to end", () -> backend.load().watches() == 0);
        RangeResponse queue = RangeResponse.parseFrom(client.grpc("/etcdserverpb.KV/Range")
                .finish(RangeRequest.newBuilder()
                        .setKey(LocksAndElections.begin(KEY))
                        .setRangeEnd(LocksAndElections.end(KEY))
                        .build())
                .next());
        assertThat(queue.getCount()).as("the waiter has left the queue").isEqualTo(1);
        assertThat(client.grpc(PUT, "grpc-timeout", "soon").finish(A_PUT).awaitEnd())
                .isEqualTo(failed(EtcdError.BAD_TIMEOUT));
    }

    private static Buffer gzip(byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(message);
        }
        return PortClient.framed(1, bytes.toByteArray());
    }

    private End gzipPut(Buffer body) {
        return client.grpc(PUT, "grpc-encoding", "gzip").finish(body).awaitEnd();
    }

    @Test
    void gzipIsInflatedUpToTheLimitOfAMessage() throws IOException {
        assertThat(gzipPut(gzip(A_PUT.toByteArray()))).isEqualTo(OK);
        assertThat(gzipPut(PortClient.framed(0, A_PUT.toByteArray()))).isEqualTo(OK);
        assertThat(gzipPut(gzip(new byte[20 << 20]))).isEqualTo(failed(EtcdError.MESSAGE_TOO_LARGE));
        assertThat(gzipPut(PortClient.framed(1, A_PUT.toByteArray()))).isEqualTo(failed(EtcdError.NOT_A_REQUEST));
        assertThat(client.grpc(PUT, "grpc-encoding", "snappy").finish(A_PUT).awaitEnd())
                .isEqualTo(failed(EtcdError.COMPRESSED));

        assertThat(backend.revision()).isEqualTo(3);
    }

    @Test
    void aCallThatFailsHasNotWritten() {
        Buffer half = PortClient.framed(0, A_PUT.toByteArray()).getBuffer(0, 7);

        assertThat(client.grpc(PUT).send(A_PUT).finish(half).awaitEnd()).isEqualTo(failed(EtcdError.NOT_A_REQUEST));
        assertThat(client.grpc(HttpMethod.GET, PUT).finish(A_PUT).awaitEnd().http())
                .isEqualTo(405);
        assertThat(client.grpc(PUT, "content-type", "application/grpc-web+proto")
                        .finish(A_PUT)
                        .awaitEnd()
                        .http())
                .isEqualTo(415);
        assertThat(client.json("/v3/kv/put", "{\"key\":\"YQ==\"}", "origin", "http://other.example")
                        .awaitEnd()
                        .http())
                .isEqualTo(403);

        assertThat(backend.revision()).isEqualTo(1);
    }

    @Test
    void theGatewayAlsoHasItsOldPrefix() {
        assertThat(client.json("/v3beta/kv/put", "{\"key\":\"YQ==\"}")
                        .awaitEnd()
                        .http())
                .isEqualTo(200);

        assertThat(backend.revision()).isEqualTo(2);
    }

    @Test
    void aRequestWithMassesOfFieldsIsRefusedBeforeItIsBuilt() throws Exception {
        // The end is not valid, so only a parser that stops early gives this error.
        byte[] compares = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(500_000, Compare.getDefaultInstance()))
                .build()
                .toByteString()
                .concat(ByteString.copyFrom(new byte[] {-1}))
                .toByteArray();

        assertThat(client.grpc("/etcdserverpb.KV/Txn")
                        .finish(PortClient.framed(0, compares))
                        .awaitEnd())
                .isEqualTo(failed(EtcdError.TOO_MANY_OPS));
        assertThat(text(client.json("/v3/kv/txn", "{\"compare\":[" + "{},".repeat(500_000) + "!")))
                .contains(EtcdError.TOO_MANY_OPS.text());
        assertThat(text(client.json("/v3/watch", "{}".repeat(500_000) + "!")))
                .contains(EtcdError.REQUEST_TOO_LARGE.text());
        assertThat(text(client.json("/v3/kv/range", "{}".repeat(500_000) + "!")))
                .contains(EtcdError.EMPTY_KEY.text());
        assertThat(text(client.json("/v3/kv/range", "{\"key\":\"YQ==\",\"limit\":\"1e99999999\"}")))
                .contains(EtcdError.NOT_A_REQUEST.text());
        assertThat(text(client.json("/v3/kv/range", "{\"key\":\"1e999999\",\"revision\":1e0}")))
                .as("a key may look like a number")
                .contains("header");
    }

    @Test
    void theLargestValidTransactionIsWithinTheBoundOfTheParser() {
        RequestOp range = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder()
                        .setKey(KEY)
                        .setRangeEnd(KEY)
                        .setLimit(1)
                        .setRevision(1)
                        .setSortOrder(RangeRequest.SortOrder.ASCEND)
                        .setSortTarget(RangeRequest.SortTarget.MOD)
                        .setSerializable(true)
                        .setKeysOnly(true)
                        .setCountOnly(true)
                        .setMinModRevision(1)
                        .setMaxModRevision(1)
                        .setMinCreateRevision(1)
                        .setMaxCreateRevision(1))
                .build();
        RequestOp nested = RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(63, range)))
                .build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(16, nested))
                .build();

        assertThat(client.grpc("/etcdserverpb.KV/Txn").finish(txn).awaitEnd()).isEqualTo(OK);
    }

    private static ServingStatus status(Stream call) throws Exception {
        return HealthCheckResponse.parseFrom(call.next()).getStatus();
    }

    @Test
    void theHealthServiceChecksListsAndWatches() throws Exception {
        Message all = HealthCheckRequest.getDefaultInstance();
        Message other = HealthCheckRequest.newBuilder().setService("other").build();

        assertThat(status(client.grpc(HEALTH + "Check").finish(all))).isEqualTo(ServingStatus.SERVING);
        assertThat(client.grpc(HEALTH + "Check").finish(other).awaitEnd()).isEqualTo(failed(EtcdError.UNKNOWN_SERVICE));
        assertThat(HealthListResponse.parseFrom(
                                client.grpc(HEALTH + "List").finish(all).next())
                        .getStatusesList())
                .extracting(entry -> entry.getKey() + "=" + entry.getValue().getStatus())
                .containsExactly("=SERVING");
        assertThat(status(client.grpc(HEALTH + "Watch").finish(other))).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
        Stream watch = client.grpc(HEALTH + "Watch").finish(all);
        assertThat(status(watch)).isEqualTo(ServingStatus.SERVING);

        backend.hasLeader(false);

        assertThat(status(watch)).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void theListenerLearnsOfTheEndOfEachCallOnce() throws Exception {
        client.grpc(PUT).finish(A_PUT).awaitEnd();
        client.json("/v3/kv/put", "{}").awaitEnd();
        client.grpc("/etcdserverpb.KV/Other").finish(A_PUT).awaitEnd();
        Stream watch = client.grpc(WATCH).send(A_WATCH);
        watch.next();
        watch.cancel();
        client.grpc(PUT).finish(A_PUT).awaitEnd();

        PortClient.await("five calls", () -> client.ended.size() >= 5);
        assertThat(client.ended).containsExactly("PUT OK", "PUT EMPTY_KEY", "? NOT_SERVED", "WATCH CANCELED", "PUT OK");
    }
}
