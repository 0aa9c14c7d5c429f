package dev.ashlar.store.http;

import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerRequest;
import org.jboss.logging.Logger;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.replica.Replicas;

/**
 * Executes the lease operations of one HTTP request as calls of etcd's API, with the same code and checks as for a gRPC
 * client. This class translates the credentials, lease IDs and errors. Runs on the event loop of the request.
 */
public final class LeaseCalls {
    private static final Logger LOG = Logger.getLogger(LeaseCalls.class);
    private static final Pattern ID = Pattern.compile("[0-9a-fA-F]{1,16}");

    /** Upper bound for the bytes that are added when an etcd request is wrapped in a Raft command. */
    private static final int COMMAND_OVERHEAD_BYTES = 32;

    private final String keyspace;
    private final Backend backend;
    private final Caller caller;

    /**
     * Captures the keyspace and credentials of an HTTP request that uses leases.
     *
     * <p>Throws {@code invalid_argument}, for every lease call, if the request addresses the keys of {@code /v1/kv}. A
     * put with a lease runs as an etcd transaction, which compares etcd revisions. The ETags of {@code /v1/kv} are
     * numbered differently, so the transaction could not check {@code If-Match}.
     */
    LeaseCalls(HttpServerRequest request, KeyScope scope) {
        this(request, scope, endOf(request));
    }

    private LeaseCalls(HttpServerRequest request, KeyScope scope, Future<Void> gone) {
        if (scope.keyspace().isKeyTable()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the HTTP API has no leases for the keys of /v1/kv, which the keyspace default shares in a cluster with one"
                            + " shard. Nothing was changed; use ttl and /v1/locks there, or another keyspace");
        }
        this.keyspace = scope.name();
        this.backend = scope.backend().orElseThrow();
        // Lease calls run through the etcd API backend. If Ashlar's token authentication is off, that backend treats
        // any token as an etcd user's login. The HTTP API does not support etcd's users, so drop the token.
        String token = backend.asksForTokens() ? Actor.bearerToken(request) : "";
        this.caller = new Caller(token, "", "", "", System.currentTimeMillis(), gone, scope.author());
    }

    /** Returns calls that the end of the request does not cancel, so that they can clean up after it. */
    public static LeaseCalls outlasting(HttpServerRequest request, KeyScope scope) {
        return new LeaseCalls(request, scope, Promise.<Void>promise().future());
    }

    private static Future<Void> endOf(HttpServerRequest request) {
        Promise<Void> gone = Promise.promise();
        ConnectionMemory.of(request).atEnd(gone::tryComplete);
        return gone.future();
    }

    /** Formats a lease ID in hexadecimal, as etcdctl does. A JSON number would lose digits in JavaScript. */
    public static String text(long lease) {
        return HexFormat.of().toHexDigits(lease);
    }

    /** Parses a lease ID, or throws an {@link ApiException}. */
    static long id(String text) {
        if (!ID.matcher(text).matches()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the ID of a lease has 1 to 16 hexadecimal digits. Nothing was changed");
        }
        long lease = HexFormat.fromHexDigitsToLong(text);
        if (lease == 0) {
            throw notFound(); // Refuse the ID 0, which in a put means no lease: the key would never expire.
        }
        return lease;
    }

    static ApiException notFound() {
        return new ApiException(
                ErrorCode.LEASE_NOT_FOUND,
                "the keyspace has no such lease: it has expired, was revoked, or never existed. Nothing was changed");
    }

    /**
     * Sends the etcd equivalent of an HTTP lease operation, such as LeaseGrant, to the leader of the keyspace's shard.
     * {@code served} receives the response, or {@code refused} the error.
     */
    <R> void send(
            Method method, Message request, Parser<R> parser, Consumer<R> served, Consumer<ApiException> refused) {
        ask(method, request, parser)
                .onComplete(served::accept, failed -> refused.accept(problem(method, request, failed)));
    }

    /** As {@link #send}, but the future fails with the error of etcd's API, which {@link #problem} translates. */
    public <R> Future<R> ask(Method method, Message request, Parser<R> parser) {
        return Future.succeededFuture()
                .compose(now -> admitAndSend(method, request))
                .map(response -> parse(parser, response));
    }

    private Future<ByteString> admitAndSend(Method method, Message request) {
        backend.permit(caller, request);
        Checks.check(request);
        // Lease renewals have their own rate and concurrency limits, checked here, so that other traffic cannot crowd
        // them out. All other calls passed the keyspace's ordinary limits during routing (KeyScopes.admit).
        Runnable end = method == Method.LEASE_KEEP_ALIVE ? backend.load().keepAlive() : () -> {};
        return backend.ask(method, request, caller).onComplete(done -> end.run());
    }

    private static <R> R parse(Parser<R> parser, ByteString response) {
        try {
            return parser.parseFrom(response);
        } catch (InvalidProtocolBufferException broken) {
            throw new IllegalStateException(broken);
        }
    }

    public ApiException problem(Method method, Message request, Throwable failed) {
        EtcdError error = failed instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
        return switch (error) {
            case LEASE_NOT_FOUND -> notFound();
            case PERMISSION_DENIED ->
                new ApiException(
                        ErrorCode.FORBIDDEN,
                        method == Method.LEASE_TIME_TO_LIVE
                                ? "this needs a grant to read all keys of the lease"
                                : "this needs a grant to write in the keyspace; a put or a revocation needs it for all keys of the lease."
                                        + " Nothing was changed");
            case INVALID_TOKEN -> new ApiException(ErrorCode.UNAUTHENTICATED, "the token is no longer valid");
            case USER_EMPTY -> KeyspaceRef.loginRequired();
            case NO_KEYSPACE -> KeyspaceRef.deleted();
            case RESTORING, COPYING, REVOKING -> KeyspaceRef.refusal(error);
            case JOINING ->
                new ApiException(ErrorCode.NO_LEADER, failed.getMessage().replaceFirst("^ashlar: ", ""), 1_000);
            case TOO_MANY_REQUESTS -> KeyScopes.overloaded(keyspace);
            case TOO_MANY_LEASES ->
                new ApiException(ErrorCode.CONFLICT, error.text().replaceFirst("^ashlar: ", ""));
            case ANSWER_TOO_LARGE, TOO_MANY_KEYS ->
                new ApiException(
                        ErrorCode.CONFLICT, "the lease has too many keys for this request. Nothing was changed");
            case REQUEST_TOO_LARGE ->
                new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "the value is too large for a put with a lease. Nothing was changed");
            case NO_SPACE -> noSpace(request);
            case NO_LEADER, NOT_FINALIZED -> Failure.expired(Replicas.KEYSPACES).httpError();
            case TIMEOUT ->
                method == Method.LEASE_TIME_TO_LIVE
                        ? Failure.expired(Replicas.KEYSPACES).httpError()
                        : new ApiException(
                                ErrorCode.TIMEOUT,
                                "the leader did not confirm the request, so its outcome is unknown. "
                                        + (method == Method.TXN
                                                ? "Read the key: Ashlar-Lease names its lease"
                                                : "Send it again"));
            default -> {
                LOG.errorf(failed, "%s in the keyspace %s", method, keyspace);
                yield new ApiException(ErrorCode.INTERNAL, "the request failed; see the log of the store");
            }
        };
    }

    /**
     * Translates etcd's error "no space", which means either an exceeded keyspace quota ({@code keyspace_full}) or a
     * full disk ({@code disk_full}). Compares the keyspace's size with its quota to tell the two apart.
     */
    private ApiException noSpace(Message request) {
        StatusResponse status = backend.status();
        return status.getDbSize() + request.getSerializedSize() + COMMAND_OVERHEAD_BYTES > status.getDbSizeQuota()
                ? new ApiException(
                        ErrorCode.KEYSPACE_FULL,
                        "the keyspace has reached its quota, nothing was changed. Raise the quota, or delete keys and"
                                + " run `ashlar keyspace compact`")
                : new ApiException(
                        ErrorCode.DISK_FULL,
                        "the leader's disk is full, or the keyspace has just reached its quota. Nothing was changed; see"
                                + " `ashlar status`",
                        5_000);
    }
}
