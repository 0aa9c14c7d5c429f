package dev.ashlar.etcd.call;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.Message;

import dev.ashlar.etcd.access.UserLogins;
import dev.ashlar.etcd.access.UserQuestions;
import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthDisableRequest;
import dev.ashlar.etcd.proto.AuthEnableRequest;
import dev.ashlar.etcd.proto.AuthRoleAddRequest;
import dev.ashlar.etcd.proto.AuthRoleDeleteRequest;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionRequest;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserChangePasswordRequest;
import dev.ashlar.etcd.proto.AuthUserDeleteRequest;
import dev.ashlar.etcd.proto.AuthUserGrantRoleRequest;
import dev.ashlar.etcd.proto.AuthUserRevokeRoleRequest;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.HashRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseLeasesRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.Keyspace;

/** What the leader does for a request: it puts a command into the log, or reads. */
public final class RequestMapper {
    private RequestMapper() {}

    /** The command for the log; empty when the request only reads. */
    public static Optional<KeyspaceCommand.Builder> command(Message request) {
        KeyspaceCommand.Builder command = KeyspaceCommand.newBuilder();
        return switch (request) {
            case PutRequest put -> Optional.of(command.setPut(put));
            case DeleteRangeRequest delete -> Optional.of(command.setDeleteRange(delete));
            case TxnRequest txn -> Keyspace.readsOnly(txn) ? Optional.empty() : Optional.of(command.setTxn(txn));
            case CompactionRequest compaction -> Optional.of(command.setCompaction(compaction));
            case LeaseGrantRequest grant -> Optional.of(command.setLeaseGrant(grant));
            case LeaseRevokeRequest revoke -> Optional.of(command.setLeaseRevoke(revoke));
            case LeaseKeepAliveRequest alive -> Optional.of(command.setLeaseKeepAlive(alive));
            default -> authChange(request).map(command::setAuthChange);
        };
    }

    /**
     * Whether any replica may serve a request from its own state, without a leader. As in etcd, this is a range with
     * {@code serializable}, or a transaction of such ranges. A transaction of compares alone stays linearizable.
     */
    public static boolean isSerializable(Message request) {
        return switch (request) {
            case RangeRequest range -> range.getSerializable();
            case TxnRequest txn ->
                txn.getSuccessCount() + txn.getFailureCount() > 0
                        && steps(txn).allMatch(step -> step.getRequestRange().getSerializable());
            default -> false;
        };
    }

    /** The same read for a request that {@link #isSerializable}, but linearizable. One such step decides for a transaction. */
    public static Message linearizable(Message request) {
        if (request instanceof RangeRequest range) {
            return range.toBuilder().clearSerializable().build();
        }
        TxnRequest.Builder txn = ((TxnRequest) request).toBuilder();
        RequestOp.Builder step = txn.getSuccessCount() > 0 ? txn.getSuccessBuilder(0) : txn.getFailureBuilder(0);
        step.getRequestRangeBuilder().clearSerializable();
        return txn.build();
    }

    /** Highest revision that a serializable read names; 0 when it reads the newest one. */
    public static long revisionNeeded(Message request) {
        return switch (request) {
            case RangeRequest range -> range.getRevision();
            case TxnRequest txn ->
                steps(txn)
                        .mapToLong(step -> step.getRequestRange().getRevision())
                        .max()
                        .orElse(0);
            default -> 0;
        };
    }

    private static Stream<RequestOp> steps(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
    }

    private static Optional<AuthChange.Builder> authChange(Message request) {
        AuthChange.Builder change = AuthChange.newBuilder();
        return switch (request) {
            case AuthEnableRequest enable ->
                Optional.of(change.setEnable(enable).setTokenKey(UserLogins.newKey()));
            case AuthDisableRequest disable -> Optional.of(change.setDisable(disable));
            case AuthUserAddRequest add -> Optional.of(change.setUserAdd(add));
            case AuthUserDeleteRequest delete -> Optional.of(change.setUserDelete(delete));
            case AuthUserChangePasswordRequest password -> Optional.of(change.setUserChangePassword(password));
            case AuthUserGrantRoleRequest grant -> Optional.of(change.setUserGrantRole(grant));
            case AuthUserRevokeRoleRequest revoke -> Optional.of(change.setUserRevokeRole(revoke));
            case AuthRoleAddRequest add -> Optional.of(change.setRoleAdd(add));
            case AuthRoleDeleteRequest delete -> Optional.of(change.setRoleDelete(delete));
            case AuthRoleGrantPermissionRequest grant -> Optional.of(change.setRoleGrantPermission(grant));
            case AuthRoleRevokePermissionRequest revoke -> Optional.of(change.setRoleRevokePermission(revoke));
            default -> Optional.empty();
        };
    }

    /** Answers a request without a command. */
    public static Applied read(Keyspace keyspace, Message request, long nowMs) throws IOException {
        return switch (request) {
            case RangeRequest range -> keyspace.list(range);
            case TxnRequest txn -> keyspace.read(txn);
            case LeaseTimeToLiveRequest lease -> keyspace.timeToLive(lease, nowMs);
            case LeaseLeasesRequest all -> keyspace.leases();
            case HashKVRequest hash -> keyspace.hash(hash);
            case HashRequest hash -> keyspace.hash();
            default ->
                new Applied(
                        UserQuestions.answer(keyspace.readAuth(), request, System.currentTimeMillis()),
                        keyspace.revision());
        };
    }
}
