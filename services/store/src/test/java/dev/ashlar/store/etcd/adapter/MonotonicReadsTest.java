package dev.ashlar.store.etcd.adapter;

import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

class MonotonicReadsTest {
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setSerializable(true).build();

    private final MonotonicReads reads =
            new MonotonicReads(call -> call.isComplete() ? call : Future.failedFuture(EtcdError.NO_LEADER.exception()));
    private Future<ByteString> replica = response(7);
    private Future<ByteString> leader = response(9);
    private int leaderReads;

    private static Future<ByteString> response(long revision) {
        return Future.succeededFuture(Answers.encode(
                ResponseHeader.newBuilder().setRevision(revision).build(), RangeResponse.getDefaultInstance()));
    }

    private void relayed(long revision) {
        reads.call(PutRequest.getDefaultInstance(), _ -> response(revision));
    }

    private Future<Long> read(Message request) {
        return reads.call(request, sent -> {
                    if (RequestMapper.isSerializable(sent)) {
                        return replica;
                    }
                    leaderReads++;
                    return leader;
                })
                .map(Answers::revisionOf);
    }

    @Test
    void aCurrentReplicaServesAtOnce() {
        relayed(7);

        assertThat(read(GET).result()).isEqualTo(7);
        assertThat(leaderReads).isZero();
    }

    static Stream<Message> serializableReads() {
        RequestOp get = RequestOp.newBuilder().setRequestRange(GET).build();
        return Stream.of(
                GET,
                TxnRequest.newBuilder().addSuccess(get).addSuccess(get).build(),
                TxnRequest.newBuilder().addFailure(get).build());
    }

    @ParameterizedTest
    @MethodSource("serializableReads")
    void aReadHasTheNewestRevisionThatTheStoreHasRelayedHoweverLongItsReplicaLags(Message request) {
        relayed(9);
        relayed(7);

        assertThat(read(request).result()).isEqualTo(9);
        assertThat(read(request).result()).isEqualTo(9);
    }

    @Test
    void aReadIsNotOlderThanAnEarlierOneThatTheStoreHasForwarded() {
        reads.call(GET, _ -> response(9));

        assertThat(read(GET).result()).isEqualTo(9);
    }

    @Test
    void withASilentLeaderTheReplicaServesWhatItHasAndOnlyTheFirstReadWaits() {
        relayed(9);
        leader = Promise.<ByteString>promise().future();

        assertThat(read(GET).result()).isEqualTo(7);
        assertThat(read(GET).result()).isEqualTo(7);
        assertThat(leaderReads).isEqualTo(1);
    }

    @Test
    void aClientThatGivesUpMakesNoLaterReadOlder() {
        relayed(9);
        leader = Future.failedFuture(EtcdError.TIMEOUT.exception());
        assertThat(read(GET).failed()).isTrue();

        leader = response(9);

        assertThat(read(GET).result()).isEqualTo(9);
    }

    @Test
    void theReplicaServesAloneAgainAfterARestoreHasLoweredTheRevision() {
        relayed(9);
        replica = response(3);
        leader = replica;

        assertThat(read(GET).result()).isEqualTo(3);
        assertThat(read(GET).result()).isEqualTo(3);
        assertThat(leaderReads).isEqualTo(1);
    }
}
