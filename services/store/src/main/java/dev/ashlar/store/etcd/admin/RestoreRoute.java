package dev.ashlar.store.etcd.admin;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.common.backup.KeyOutcome;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.server.FieldCount;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.EtcdRoute;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.adapter.Problems;
import dev.ashlar.store.etcd.local.Permissions;

/**
 * {@code POST /v1/keyspaces/{name}/rows?backup=}: rows of a backup, each after its length in 4 bytes, with the
 * revision last. The first request may have none. With {@code check=true} it only says whether the cluster takes them. A request may
 * be sent twice. With {@code missing=true} the rows are {@link MissingKeys}.
 */
@Singleton
class RestoreRoute {
    private static final String PATH = "/v1/keyspaces/:name/rows";
    private static final int BACKUP_CHARS_MAX = 100;

    private final Bodies bodies;
    private final EtcdBackends backends;
    private final LeaderCalls leader;
    private final RouteSupport calls;
    private final KeyspaceAudit audit;
    private final Permissions permissions;

    @Inject
    RestoreRoute(
            Bodies bodies,
            EtcdBackends backends,
            LeaderCalls leader,
            RouteSupport calls,
            KeyspaceAudit audit,
            Permissions permissions) {
        this.bodies = bodies;
        this.backends = backends;
        this.leader = leader;
        this.calls = calls;
        this.audit = audit;
        this.permissions = permissions;
    }

    void register(@Observes Router router) {
        calls.post(router, PATH, this::handle);
    }

    private void handle(HttpServerRequest request, String keyspace) {
        QueryString query = QueryString.parse(request.query(), Set.of("backup", "check", "end_leases", "missing"));
        String backup = query.text("backup");
        boolean onlyCheck = query.flag("check");
        boolean endsLeases = query.flag("end_leases");
        boolean onlyMissing = query.flag("missing");
        if (onlyMissing && (onlyCheck || endsLeases)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "parameter 'missing' goes with neither 'check' nor 'end_leases'");
        }
        if (backup.isEmpty() || backup.length() > BACKUP_CHARS_MAX) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "parameter 'backup' must identify the backup, in 1 to " + BACKUP_CHARS_MAX + " characters");
        }
        backends.checkName(keyspace);
        Actor actor = audit.actor(request);
        bodies.read(
                request,
                EtcdRoute.BYTES_MAX,
                body -> calls.guarded(request, () -> {
                    if (onlyMissing) {
                        create(
                                request,
                                keyspace,
                                new MissingKeys(rows(request, body, backup).getRowsList()));
                        return;
                    }
                    Restoration part = rows(request, body, backup).toBuilder()
                            .setOnlyCheck(onlyCheck)
                            .setEndsLeases(endsLeases)
                            .build();
                    restore(keyspace, part, actor)
                            .onSuccess(done ->
                                    request.response().setStatusCode(204).end())
                            .onFailure(failed -> calls.fail(request, Problems.of(failed)));
                }),
                refused -> calls.fail(request, refused));
    }

    private void create(HttpServerRequest request, String keyspace, MissingKeys keys) {
        Optional<AuthenticateRequest> user = Optional.ofNullable(request.getHeader(KeyOutcome.USER_HEADER))
                .filter(_ -> !permissions.areNeeded())
                .map(RestoreRoute::user);
        String address = request.remoteAddress().hostAddress();
        backends.number(keyspace)
                .compose(number -> user.map(named -> permissions.loginByPassword(
                                address, keyspace, named, () -> leader.authenticate(number, named)))
                        .orElseGet(() -> Future.succeededFuture(""))
                        .compose(login -> keys.create(leader, number, login)))
                .onSuccess(outcomes -> request.response()
                        .putHeader("Content-Type", "text/plain")
                        .end(outcomes))
                .onFailure(failed -> calls.fail(request, MissingKeys.problem(failed)));
    }

    private static AuthenticateRequest user(String header) {
        try {
            String[] parts = new String(Base64.getDecoder().decode(header), StandardCharsets.UTF_8).split(":", 2);
            return AuthenticateRequest.newBuilder()
                    .setName(parts[0])
                    .setPassword(parts.length == 2 ? parts[1] : "")
                    .build();
        } catch (IllegalArgumentException malformed) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    KeyOutcome.USER_HEADER + " must be NAME:PASSWORD in base64. Nothing was changed");
        }
    }

    private Future<?> restore(String keyspace, Restoration part, Actor actor) {
        Future<?> applied = backends.number(keyspace)
                .compose(number -> leader.apply(KeyspaceCommand.newBuilder()
                        .setKeyspace(number)
                        .setRestoration(part)
                        .build()));
        boolean isLast = part.getRowsCount() > 0 && part.getRowsList().getLast().hasRevision();
        return isLast && !part.getOnlyCheck()
                ? audit.event(
                        "keyspace_restored",
                        actor,
                        "restore keyspace " + keyspace + " from backup " + LogLine.escape(part.getBackup()),
                        applied)
                : applied;
    }

    private static Restoration rows(HttpServerRequest request, byte[] body, String backup) {
        Restoration.Builder part = Restoration.newBuilder().setBackup(backup);
        try {
            FieldCount count = new FieldCount(Integer.MAX_VALUE);
            Descriptor type = ParsedBodies.type("SavedRow");
            for (ByteBuffer left = ByteBuffer.wrap(body); left.hasRemaining(); ) {
                count.add(nextRow(left), type);
            }
            ParsedBodies.reserve(request, count);
            for (ByteBuffer left = ByteBuffer.wrap(body); left.hasRemaining(); ) {
                part.addRows(SavedRow.parseFrom(nextRow(left)));
            }
            return part.build();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IOException wrong) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "the body has no rows of a backup. Nothing was changed");
        }
    }

    private static CodedInputStream nextRow(ByteBuffer left) {
        int length = left.getInt();
        ByteBuffer row = left.slice(left.position(), length);
        left.position(left.position() + length);
        // The values stay in the body until the command is encoded.
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(row).newCodedInput();
        in.enableAliasing(true);
        return in;
    }
}
