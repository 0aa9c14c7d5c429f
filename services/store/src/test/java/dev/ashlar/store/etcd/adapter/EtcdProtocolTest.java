package dev.ashlar.store.etcd.adapter;

import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.ChangesRequest;
import dev.ashlar.etcd.proto.ForwardedAnswer;
import dev.ashlar.etcd.proto.ForwardedAnswers;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.etcd.local.Asker;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.forward.Protocol.Effect;
import dev.ashlar.store.forward.Result;

import static org.assertj.core.api.Assertions.assertThat;

class EtcdProtocolTest {
    private static final EtcdProtocol.Request PUT = request("PUT", PutRequest.getDefaultInstance());
    private static final EtcdProtocol.Request GET = request("RANGE", RangeRequest.getDefaultInstance());

    private final EtcdProtocol protocol = new EtcdProtocol("store-0");

    private static EtcdProtocol.Request request(String name, Message message) {
        return new EtcdProtocol.Request(name, 7, message, new Asker("", 1, () -> false), Optional::empty);
    }

    @Test
    void onlyAReadMayBeSentAgainWhenTheResponseIsLost() {
        assertThat(protocol.effect(GET)).isEqualTo(Effect.READ);
        assertThat(protocol.effect(PUT)).isEqualTo(Effect.WRITE);
        assertThat(protocol.effect(request(EtcdRoute.APPLY, KeyspaceCommand.getDefaultInstance())))
                .isEqualTo(Effect.WRITE);
    }

    @Test
    void onlyAKeepAliveIsUrgent() {
        assertThat(protocol.isUrgent(request("LEASE_KEEP_ALIVE", LeaseKeepAliveRequest.getDefaultInstance())))
                .isTrue();
        assertThat(protocol.isUrgent(PUT)).isFalse();
    }

    @Test
    void aCallThatMayTakeLongHasAMessageOfItsOwn() {
        EtcdProtocol.Request list = request(
                "RANGE",
                RangeRequest.newBuilder()
                        .setRangeEnd(ByteString.copyFromUtf8("z"))
                        .build());

        assertThat(protocol.batchBytes(list)).isEmpty();
        assertThat(protocol.batchBytes(request(EtcdRoute.PART, GET.message()))).isEmpty();
        assertThat(protocol.encode(0, List.of(list)).uri()).isEqualTo("/internal/v1/etcd/RANGE");
        assertThat(protocol.encode(0, List.of(PUT, PUT)).uri()).isEqualTo("/internal/v1/etcd/CALLS");
    }

    @Test
    void onlyAReadOfChangesHoldsTheMemoryForItsResponse() {
        EtcdProtocol.Request changes = request(EtcdRoute.CHANGES, ChangesRequest.getDefaultInstance());

        assertThat(protocol.encode(0, List.of(changes)).holdsMemory()).isTrue();
        assertThat(protocol.encode(0, List.of(GET)).holdsMemory()).isFalse();
    }

    @Test
    void eachCallOfABatchHasAResultOfItsOwn() {
        ForwardedAnswers body = ForwardedAnswers.newBuilder()
                .addAnswers(ForwardedAnswer.newBuilder().setAnswer(ByteString.copyFromUtf8("a")))
                .addAnswers(ForwardedAnswer.newBuilder().setError("LEASE_NOT_FOUND"))
                .addAnswers(ForwardedAnswer.newBuilder().setError("OF_A_LATER_VERSION"))
                .addAnswers(ForwardedAnswer.newBuilder().setError("NO_LEADER"))
                .addAnswers(ForwardedAnswer.newBuilder().setError("TOO_MANY_REQUESTS"))
                .build();
        Forwarded.Answered response =
                new Forwarded.Answered(200, MultiMap.caseInsensitiveMultiMap(), Buffer.buffer(body.toByteArray()));

        List<Result<Future<ByteString>>> results = protocol.decode(
                        0, List.of(PUT, PUT, PUT, PUT, PUT), response, "store-1")
                .orElseThrow();

        assertThat(served(results.get(0)).result().toByteArray()).containsExactly('a');
        assertThat(errorOf(results.get(1))).isEqualTo(EtcdError.LEASE_NOT_FOUND);
        assertThat(errorOf(results.get(2))).as("the outcome is unknown").isEqualTo(EtcdError.TIMEOUT);
        assertThat(((Result.Failed<?>) results.get(3)).failure().kind()).isEqualTo(Failure.Kind.NO_LEADER);
        assertThat(((Result.Failed<?>) results.get(4)).failure().kind()).isEqualTo(Failure.Kind.OVERLOADED);
    }

    private static Future<ByteString> served(Result<Future<ByteString>> result) {
        return ((Result.Served<Future<ByteString>>) result).value();
    }

    private static EtcdError errorOf(Result<Future<ByteString>> result) {
        return ((EtcdException) served(result).cause()).error();
    }

    @Test
    void everyMessageButThatOfKeepAlivesIsChargedToItsKeyspace() {
        EtcdProtocol.Request keepAlive = request("LEASE_KEEP_ALIVE", LeaseKeepAliveRequest.getDefaultInstance());

        assertThat(KeyspaceHeader.of(protocol.encode(0, List.of(PUT)).headers()))
                .hasValue(7);
        assertThat(KeyspaceHeader.of(protocol.encode(0, List.of(keepAlive)).headers()))
                .isEmpty();
    }
}
