package dev.ashlar.store.etcd.admin;

import java.util.List;
import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.Access;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.token.Token;
import dev.ashlar.etcd.access.UserLogins;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.proto.AuthDisableRequest;
import dev.ashlar.etcd.proto.AuthEnableRequest;
import dev.ashlar.etcd.proto.AuthRoleAddRequest;
import dev.ashlar.etcd.proto.AuthRoleDeleteRequest;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionRequest;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserChangePasswordRequest;
import dev.ashlar.etcd.proto.AuthUserDeleteRequest;
import dev.ashlar.etcd.proto.AuthUserGrantRoleRequest;
import dev.ashlar.etcd.proto.AuthUserRevokeRoleRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.audit.Change;
import dev.ashlar.store.audit.EtcdChanges;
import dev.ashlar.store.audit.KeySpan;
import dev.ashlar.store.etcd.local.RequestedLimits;

import static dev.ashlar.access.audit.LogLine.escape;

/**
 * Translates calls for keyspaces into the {@link AuditLog}: changes of keyspaces, users and roles, and range deletions, also
 * within transactions. A call is recorded when it succeeds or its outcome is unknown; a refused call has changed nothing.
 */
@Singleton
public class KeyspaceAudit {
    private record AuthChange(String what, KeySpan keys) {}

    private final Access access;
    private final AuditLog log;

    @Inject
    KeyspaceAudit(Access access, AuditLog log) {
        this.access = access;
        this.log = log;
    }

    /** The sender of a call. {@code auth} has the users of the keyspace, and is empty on a store without a replica. */
    public Actor actor(Caller caller, Optional<AuthRow> auth) {
        if (!access.isOn()) {
            // Each use renews a login, so the expiry in its token does not count.
            Optional<String> user = auth.flatMap(users -> UserLogins.userOf(users, caller.token(), 0));
            return new Actor("", user.orElse(caller.token().isEmpty() ? caller.certified() : ""), caller.address());
        }
        if (caller.token().isEmpty() && !caller.certified().isEmpty()) {
            Token named = access.tokenNamed(caller.certified());
            return new Actor(named.hasGrants() ? named.name() : caller.certified(), "", caller.address());
        }
        return new Actor(access.tokenOf(caller.token()).map(Token::name).orElse(""), "", caller.address());
    }

    /** The sender of a request to the HTTP API. */
    public Actor actor(HttpServerRequest request) {
        return log.actor(request);
    }

    static String words(KeyspaceCreation creation) {
        return "create or update keyspace " + creation.getName() + " with quota_bytes "
                + words(creation.getQuotaBytes()) + " and requests_per_s " + words(creation.getRequestsPerS())
                + (RequestedLimits.storesRetention(creation) ? " and retention " + creation.getRetention() : "");
    }

    private static String words(long limit) {
        return limit == RequestedLimits.UNNAMED ? "unchanged" : Long.toString(limit);
    }

    /** Records an administrative call of the HTTP API when it ends. */
    public <T> Future<T> event(String kind, Actor actor, String what, Future<T> result) {
        return result.onComplete(done -> described(done, what).ifPresent(text -> log.event(kind, actor, text)));
    }

    /** Whether a request of etcd's API is one for {@link #follow}. Cheap enough for every request. */
    public static boolean concerns(Message request) {
        return switch (request) {
            case DeleteRangeRequest deletion -> !deletion.getRangeEnd().isEmpty();
            case TxnRequest txn -> deletesRange(txn.getSuccessList()) || deletesRange(txn.getFailureList());
            default -> authChange(request).isPresent();
        };
    }

    private static boolean deletesRange(List<RequestOp> operations) {
        for (int i = 0; i < operations.size(); i++) {
            RequestOp operation = operations.get(i);
            if (operation.hasRequestTxn()
                    ? concerns(operation.getRequestTxn())
                    : concerns(operation.getRequestDeleteRange())) {
                return true;
            }
        }
        return false;
    }

    /** Records a call of etcd's API when it ends. */
    public Future<ByteString> follow(String keyspace, Message request, Actor actor, Future<ByteString> response) {
        return response.onComplete(done -> {
            Optional<AuthChange> change = authChange(request);
            if (change.isPresent()) {
                described(done, change.get().what() + " in keyspace " + keyspace)
                        .ifPresent(text -> log.tenantEvent(
                                "auth_changed",
                                keyspace,
                                actor,
                                text,
                                change.get().keys()));
                return;
            }
            for (Change made : EtcdChanges.of(request, done)) {
                if (made instanceof Change.RangeDeletion range) {
                    log.rangeDeleted(actor, keyspace, range.keys(), range.deleted());
                }
            }
        });
    }

    private static Optional<String> described(AsyncResult<?> done, String what) {
        if (done.succeeded()) {
            return Optional.of(what);
        }
        return EtcdChanges.isUnknown(done.cause()) ? Optional.of("outcome unknown: " + what) : Optional.empty();
    }

    // ---- Users and roles

    /** Names each field that it takes from a request, so that no password can reach a log. */
    private static Optional<AuthChange> authChange(Message request) {
        return switch (request) {
            case AuthEnableRequest enable -> change("enable authentication");
            case AuthDisableRequest disable -> change("disable authentication");
            case AuthUserAddRequest add -> change("add user " + escape(add.getName()));
            case AuthUserDeleteRequest delete -> change("delete user " + escape(delete.getName()));
            case AuthUserChangePasswordRequest password ->
                change("change the password of user " + escape(password.getName()));
            case AuthUserGrantRoleRequest grant ->
                change("grant role " + escape(grant.getRole()) + " to user " + escape(grant.getUser()));
            case AuthUserRevokeRoleRequest revoke ->
                change("revoke role " + escape(revoke.getRole()) + " from user " + escape(revoke.getName()));
            case AuthRoleAddRequest add -> change("add role " + escape(add.getName()));
            case AuthRoleDeleteRequest delete -> change("delete role " + escape(delete.getRole()));
            case AuthRoleGrantPermissionRequest grant ->
                change(
                        "grant a permission " + grant.getPerm().getPermType() + " to role " + escape(grant.getName()),
                        grant.getPerm().getKey(),
                        grant.getPerm().getRangeEnd());
            case AuthRoleRevokePermissionRequest revoke ->
                change(
                        "revoke a permission from role " + escape(revoke.getRole()),
                        revoke.getKey(),
                        revoke.getRangeEnd());
            default -> Optional.empty();
        };
    }

    private static Optional<AuthChange> change(String what) {
        return Optional.of(new AuthChange(what, KeySpan.NONE));
    }

    private static Optional<AuthChange> change(String what, ByteString key, ByteString rangeEnd) {
        return Optional.of(new AuthChange(what, KeySpan.range(key, rangeEnd)));
    }
}
