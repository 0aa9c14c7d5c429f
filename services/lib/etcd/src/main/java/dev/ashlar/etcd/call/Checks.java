package dev.ashlar.etcd.call;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.KeyRange;

/** Checks of requests that need no data, in the order and with the errors of etcd. */
public final class Checks {
    /** Limit for a request, as etcd has it by default. */
    public static final int REQUEST_BYTES_MAX = 3 << 19;

    private static final int TXN_OPS_MAX = 128;
    /** Limit for a transaction with those that are nested in it. */
    private static final int ALL_OPS_MAX = 1_024;

    private static final int DEPTH_MAX = 16;
    private static final long LEASE_TTL_S_MAX = 9_000_000_000L;

    private Checks() {}

    /** Throws an {@link dev.ashlar.mvcc.EtcdException} if the request cannot be valid. */
    public static void check(Message request) {
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
        switch (request) {
            case RangeRequest range -> range(range);
            case PutRequest put -> put(put);
            case DeleteRangeRequest delete -> key(delete.getKey());
            case TxnRequest txn -> {
                if (ops(txn, 0) > ALL_OPS_MAX) {
                    throw EtcdError.TOO_MANY_OPS.exception();
                }
                txn(txn, TXN_OPS_MAX);
                Writes.of(txn.getSuccessList());
                Writes.of(txn.getFailureList());
            }
            case LeaseGrantRequest grant -> {
                if (grant.getTTL() > LEASE_TTL_S_MAX) {
                    throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
                }
            }
            default -> {
                // Every other request is valid.
            }
        }
    }

    private static void key(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdError.EMPTY_KEY.exception();
        }
    }

    private static void range(RangeRequest range) {
        key(range.getKey());
        if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            throw EtcdError.INVALID_SORT.exception();
        }
    }

    private static void put(PutRequest put) {
        key(put.getKey());
        if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
            throw EtcdError.VALUE_PROVIDED.exception();
        }
        if (put.getIgnoreLease() && put.getLease() != 0) {
            throw EtcdError.LEASE_PROVIDED.exception();
        }
    }

    /** Number of compares and steps, in all branches; very many for a transaction that is nested too deeply. */
    private static int ops(TxnRequest txn, int depth) {
        if (depth == DEPTH_MAX) {
            return ALL_OPS_MAX + 1;
        }
        int ops = txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount();
        for (List<RequestOp> steps : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp step : steps) {
                ops += step.hasRequestTxn() && ops <= ALL_OPS_MAX ? ops(step.getRequestTxn(), depth + 1) : 0;
            }
        }
        return ops;
    }

    private static void txn(TxnRequest txn, int opsMax) {
        int ops = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        if (ops > opsMax) {
            throw EtcdError.TOO_MANY_OPS.exception();
        }
        for (Compare compare : txn.getCompareList()) {
            key(compare.getKey());
        }
        txn.getSuccessList().forEach(step -> step(step, opsMax - ops));
        txn.getFailureList().forEach(step -> step(step, opsMax - ops));
    }

    private static void step(RequestOp step, int opsMax) {
        switch (step.getRequestCase()) {
            case REQUEST_RANGE -> range(step.getRequestRange());
            case REQUEST_PUT -> put(step.getRequestPut());
            case REQUEST_DELETE_RANGE -> key(step.getRequestDeleteRange().getKey());
            case REQUEST_TXN -> txn(step.getRequestTxn(), opsMax);
            case REQUEST_NOT_SET -> throw EtcdError.EMPTY_KEY.exception();
        }
    }

    /**
     * Keys that the steps of a branch write. A key may be put once, and not be deleted by another step. The branches of a
     * nested transaction exclude each other, so both may put the same key.
     */
    private record Writes(Set<ByteString> puts, List<KeyRange> deletions) {
        static Writes of(List<RequestOp> steps) {
            Writes all = new Writes(new HashSet<>(), new ArrayList<>());
            for (RequestOp step : steps) {
                if (step.hasRequestDeleteRange()) {
                    DeleteRangeRequest delete = step.getRequestDeleteRange();
                    all.deletions.add(new KeyRange(delete.getKey(), delete.getRangeEnd()));
                }
            }
            for (RequestOp step : steps) {
                if (step.hasRequestTxn()) {
                    Writes then = of(step.getRequestTxn().getSuccessList());
                    Writes otherwise = of(step.getRequestTxn().getFailureList());
                    Set<ByteString> either = new HashSet<>(then.puts);
                    either.addAll(otherwise.puts);
                    either.forEach(all::put);
                    all.deletions.addAll(then.deletions);
                    all.deletions.addAll(otherwise.deletions);
                }
            }
            for (RequestOp step : steps) {
                if (step.hasRequestPut()) {
                    all.put(step.getRequestPut().getKey());
                }
            }
            return all;
        }

        private void put(ByteString key) {
            if (!puts.add(key) || deletions.stream().anyMatch(deleted -> deleted.contains(key))) {
                throw EtcdError.DUPLICATE_KEY.exception();
            }
        }
    }
}
