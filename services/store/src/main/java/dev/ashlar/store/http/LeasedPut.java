package dev.ashlar.store.http;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.LockKeys;

/**
 * An HTTP put that attaches its key to a lease. The Raft commands of the HTTP API have no field for a lease, so this
 * put runs as an etcd transaction. It therefore supports neither a content type nor an idempotency key.
 */
record LeasedPut(LeaseCalls calls, long lease, Optional<FencingToken> fence) {
    /**
     * Parses the lease ID of a put, or throws an {@link ApiException} if it is invalid. Also throws if the put has an
     * idempotency key or addresses the keys of {@code /v1/kv} (also served as keyspace {@code default} in a one-shard
     * cluster). A put with a lease runs as an etcd transaction, which supports neither idempotency keys nor the ETags
     * of {@code /v1/kv}.
     */
    static LeasedPut of(HttpServerRequest request, KeyScope scope, String id) {
        LeaseCalls calls = new LeaseCalls(request, scope);
        if (RouteSupport.idempotencyKey(request).isPresent()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a put with a lease takes no Idempotency-Key. Nothing was changed; leave it out, and after an unknown"
                            + " outcome read the key and its header Ashlar-Lease");
        }
        return new LeasedPut(calls, LeaseCalls.id(id), RouteSupport.fence(request));
    }

    void send(KvCommand.Put put, Consumer<KvResult> served, Consumer<ApiException> refused) {
        TxnRequest write = transaction(put);
        calls.send(
                Method.TXN,
                fence.map(given -> fenced(given, write)).orElse(write),
                TxnResponse.parser(),
                response -> {
                    if (fence.isEmpty()) {
                        served.accept(result(response));
                    } else if (response.getSucceeded()) {
                        served.accept(result(response.getResponses(0).getResponseTxn()));
                    } else {
                        RangeResponse lock = response.getResponses(0).getResponseRange();
                        boolean isHeld =
                                lock.getKvsCount() > 0 && lock.getKvs(0).getLease() != 0;
                        refused.accept(
                                fence.get().refusal(isHeld ? lock.getKvs(0).getCreateRevision() : 0));
                    }
                },
                refused);
    }

    /** Nests a transaction in the comparisons of {@link FencingToken#isOf}. If they fail, the lock's key is read. */
    private static TxnRequest fenced(FencingToken fence, TxnRequest write) {
        ByteString lock = ByteString.copyFromUtf8(LockKeys.keyOf(fence.lock()));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(lock)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(fence.token()))
                .addCompare(Compare.newBuilder()
                        .setKey(lock)
                        .setTarget(Compare.CompareTarget.LEASE)
                        .setResult(fence.lease() == 0 ? Compare.CompareResult.NOT_EQUAL : Compare.CompareResult.EQUAL)
                        .setLease(fence.lease()))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(write))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(lock).setKeysOnly(true)))
                .build();
    }

    /**
     * Builds the etcd transaction for a put with a lease, since the HTTP API's own Raft commands cannot carry a lease.
     * The success and failure branches both read the key first, so that the HTTP response can say whether the key
     * existed, or which revision failed the precondition.
     */
    private TxnRequest transaction(KvCommand.Put put) {
        ByteString key = ByteString.copyFromUtf8(put.key());
        RangeRequest.Builder read = RangeRequest.newBuilder().setKey(key).setKeysOnly(true);
        PutRequest.Builder write = PutRequest.newBuilder()
                .setKey(key)
                .setValue(UnsafeByteOperations.unsafeWrap(put.value()))
                .setLease(lease);
        return TxnRequest.newBuilder()
                .addAllCompare(comparisons(key, put.precondition()))
                .addSuccess(RequestOp.newBuilder().setRequestRange(read))
                .addSuccess(RequestOp.newBuilder().setRequestPut(write))
                .addFailure(RequestOp.newBuilder().setRequestRange(read))
                .build();
    }

    private static List<Compare> comparisons(ByteString key, Precondition precondition) {
        return switch (precondition) {
            case Precondition.None _ -> List.of();
            case Precondition.Absent _, Precondition.Restored _ -> revision(key, Compare.CompareResult.EQUAL, 0);
            case Precondition.Exists _ -> revision(key, Compare.CompareResult.GREATER, 0);
            case Precondition.AtRevision at -> revision(key, Compare.CompareResult.EQUAL, at.revision());
        };
    }

    private static List<Compare> revision(ByteString key, Compare.CompareResult relation, long revision) {
        return List.of(Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(relation)
                .setModRevision(revision)
                .build());
    }

    private static KvResult result(TxnResponse response) {
        RangeResponse before = response.getResponses(0).getResponseRange();
        boolean existed = before.getKvsCount() > 0;
        return response.getSucceeded()
                ? new KvResult.Written(response.getHeader().getRevision(), !existed)
                : new KvResult.PreconditionFailed(existed ? before.getKvs(0).getModRevision() : 0, existed);
    }
}
