package dev.ashlar.store.etcd.adapter;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

class MonotonicReadsTest {
    private final Promise<Void> caughtUp = Promise.promise();
    private final List<Long> awaited = new ArrayList<>();
    private final MonotonicReads reads = new MonotonicReads(revision -> {
        awaited.add(revision);
        return caughtUp.future();
    });
    private long replicaRevision = 7;

    private static ByteString response(long revision) {
        return Answers.encode(
                ResponseHeader.newBuilder().setRevision(revision).build(), RangeResponse.getDefaultInstance());
    }

    private Future<Long> read() {
        return reads.read(() -> Future.succeededFuture(response(replicaRevision)))
                .map(Answers::revisionOf);
    }

    @Test
    void aCurrentReplicaServesAtOnce() {
        reads.responded(response(7));

        assertThat(read().result()).isEqualTo(7);
        assertThat(awaited).isEmpty();
    }

    @Test
    void aReadWaitsForTheNewestRevisionThatTheStoreHasRelayed() {
        reads.responded(response(9));
        reads.responded(response(8));
        Future<Long> read = read();
        assertThat(read.isComplete()).isFalse();

        replicaRevision = 9;
        caughtUp.complete();

        assertThat(read.result()).isEqualTo(9);
        assertThat(awaited).containsExactly(9L);
    }

    @Test
    void aReplicaThatCannotCatchUpServesWhatItHasAndIsAwaitedOnce() {
        reads.responded(response(9));
        Future<Long> first = read();

        caughtUp.fail(EtcdError.BEHIND.exception());

        assertThat(first.result()).isEqualTo(7);
        assertThat(read().result()).isEqualTo(7);
        assertThat(awaited).containsExactly(9L);
    }
}
