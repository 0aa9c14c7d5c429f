package dev.ashlar.store.audit;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.AsyncResult;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.ResponseOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspace;

/** Derives the {@link Change}s of a request of etcd's API from its response. Pure. */
public final class EtcdChanges {
    private final List<Change> found = new ArrayList<>();

    private EtcdChanges() {}

    /** Whether a request can change keys. */
    static boolean isWrite(Message request) {
        return switch (request) {
            case PutRequest _, DeleteRangeRequest _, LeaseRevokeRequest _ -> true;
            case TxnRequest txn -> !Keyspace.readsOnly(txn);
            default -> false;
        };
    }

    /** Whether a request that failed in this way may have been applied. */
    public static boolean isUnknown(Throwable failure) {
        return !(failure instanceof EtcdException refused)
                || refused.error() == EtcdError.TIMEOUT
                || refused.error() == EtcdError.DEADLINE_EXCEEDED
                || refused.error() == EtcdError.CANCELED
                || refused.error() == EtcdError.UNREADABLE;
    }

    /** The changes that a request has made; after an unknown outcome, all that it could have made. */
    public static List<Change> of(Message request, AsyncResult<ByteString> response) {
        EtcdChanges changes = new EtcdChanges();
        try {
            if (response.succeeded()) {
                changes.applied(request, response.result());
            } else if (isUnknown(response.cause())) {
                changes.possible(request);
            }
        } catch (InvalidProtocolBufferException unreadable) {
            changes.possible(request);
        }
        return changes.found;
    }

    private void applied(Message request, ByteString response) throws InvalidProtocolBufferException {
        // A response may have megabytes of previous values, which must not be copied.
        CodedInputStream in = response.newCodedInput();
        in.enableAliasing(true);
        switch (request) {
            case PutRequest put ->
                put(put, PutResponse.parser().parseFrom(in).getHeader().getRevision());
            case DeleteRangeRequest deletion -> {
                DeleteRangeResponse result = DeleteRangeResponse.parser().parseFrom(in);
                deletion(deletion, result.getDeleted(), result.getHeader().getRevision());
            }
            case TxnRequest txn -> {
                TxnResponse result = TxnResponse.parser().parseFrom(in);
                takenBranch(txn, result, result.getHeader().getRevision());
            }
            case LeaseRevokeRequest revoke ->
                found.add(new Change.Revocation(
                        revoke.getID(),
                        LeaseRevokeResponse.parser().parseFrom(in).getHeader().getRevision()));
            default -> {}
        }
    }

    /** @param revision that of the outermost transaction, which all its changes share */
    private void takenBranch(TxnRequest txn, TxnResponse response, long revision) {
        List<RequestOp> branch = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < Math.min(branch.size(), response.getResponsesCount()); i++) {
            ResponseOp result = response.getResponses(i);
            switch (requestOf(branch.get(i))) {
                case PutRequest put -> put(put, revision);
                case DeleteRangeRequest deletion ->
                    deletion(deletion, result.getResponseDeleteRange().getDeleted(), revision);
                case TxnRequest nested -> takenBranch(nested, result.getResponseTxn(), revision);
                default -> {}
            }
        }
    }

    private void possible(Message request) {
        switch (request) {
            case PutRequest put -> put(put, Change.UNKNOWN);
            case DeleteRangeRequest deletion -> deletion(deletion, Change.UNKNOWN, Change.UNKNOWN);
            case TxnRequest txn -> {
                txn.getSuccessList().forEach(step -> possible(requestOf(step)));
                txn.getFailureList().forEach(step -> possible(requestOf(step)));
            }
            case LeaseRevokeRequest revoke -> found.add(new Change.Revocation(revoke.getID(), Change.UNKNOWN));
            default -> {}
        }
    }

    private static Message requestOf(RequestOp step) {
        return switch (step.getRequestCase()) {
            case REQUEST_PUT -> step.getRequestPut();
            case REQUEST_DELETE_RANGE -> step.getRequestDeleteRange();
            case REQUEST_TXN -> step.getRequestTxn();
            default -> step.getRequestRange();
        };
    }

    private void put(PutRequest put, long revision) {
        found.add(new Change.Put(put.getKey(), put.getLease(), revision));
    }

    private void deletion(DeleteRangeRequest deletion, long deleted, long revision) {
        if (deleted != 0) {
            found.add(
                    deletion.getRangeEnd().isEmpty()
                            ? new Change.Deletion(deletion.getKey(), revision)
                            : new Change.RangeDeletion(
                                    KeySpan.range(deletion.getKey(), deletion.getRangeEnd()), deleted, revision));
        }
    }
}
