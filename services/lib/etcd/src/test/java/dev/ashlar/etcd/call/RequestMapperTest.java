package dev.ashlar.etcd.call;

import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;

class RequestMapperTest {
    private static final RequestOp PUT = RequestOp.newBuilder()
            .setRequestPut(PutRequest.getDefaultInstance())
            .build();

    private static RequestOp range(boolean serializable, long revision) {
        return RequestOp.newBuilder()
                .setRequestRange(
                        RangeRequest.newBuilder().setSerializable(serializable).setRevision(revision))
                .build();
    }

    private static TxnRequest txn(RequestOp success, RequestOp failure) {
        return TxnRequest.newBuilder().addSuccess(success).addFailure(failure).build();
    }

    @Test
    void onlyRangesThatAskForItAreSerializable() {
        TxnRequest comparesOnly =
                TxnRequest.newBuilder().addCompare(Compare.getDefaultInstance()).build();

        assertThat(RequestMapper.isSerializable(range(true, 0).getRequestRange()))
                .isTrue();
        assertThat(RequestMapper.isSerializable(txn(range(true, 0), range(true, 0))))
                .isTrue();

        assertThat(RequestMapper.isSerializable(range(false, 0).getRequestRange()))
                .isFalse();
        assertThat(RequestMapper.isSerializable(txn(range(true, 0), range(false, 0))))
                .isFalse();
        assertThat(RequestMapper.isSerializable(txn(range(true, 0), PUT))).isFalse();
        assertThat(RequestMapper.isSerializable(comparesOnly)).isFalse();
    }

    @Test
    void aTransactionNeedsTheHighestRevisionOfBothBranches() {
        assertThat(RequestMapper.revisionNeeded(txn(range(true, 4), range(true, 7))))
                .isEqualTo(7);
    }
}
