package dev.ashlar.store.restore;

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

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.backup.KeyOutcome;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.server.FieldCount;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.audit.Author;
import dev.ashlar.store.audit.ChangeAudit;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.EtcdRoute;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.adapter.Problems;
import dev.ashlar.store.etcd.admin.KeyspaceAudit;
import dev.ashlar.store.etcd.admin.ParsedBodies;
import dev.ashlar.store.etcd.local.Permissions;
import dev.ashlar.store.keyspace.KeyspaceSubmission;

/**
 * {@code POST /v1/keyspaces/{name}/rows?backup=}: restores rows of a backup. Each row follows its length in 4 bytes,
 * and the row with the revision comes last. The first request may have no rows. With {@code check=true} the response
 * only says whether the cluster would accept them. Requests are idempotent. With {@code missing=true} the rows are
 * {@link MissingKeys}. With {@code count=true} the response is a page of the count of keys. {@code number} refuses a
 * keyspace that has taken the name of a deleted one.
 */
@Singleton
class RestoreRoute {
    private static final int BACKUP_CHARS_MAX = 100;
    private static final int ANY_NUMBER = -1;

    private final Bodies bodies;
    private final EtcdBackends backends;
    private final LeaderCalls leader;
    private final RouteSupport calls;
    private final KeyspaceAudit audit;
    private final ChangeAudit changes;
    private final Permissions permissions;
    private final StoreStart start;

    @Inject
    RestoreRoute(
            Bodies bodies,
            EtcdBackends backends,
            LeaderCalls leader,
            RouteSupport calls,
            KeyspaceAudit audit,
            ChangeAudit changes,
            Permissions permissions,
            StoreStart start) {
        this.start = start;
        this.bodies = bodies;
        this.backends = backends;
        this.leader = leader;
        this.calls = calls;
        this.audit = audit;
        this.changes = changes;
        this.permissions = permissions;
    }

    void register(@Observes Router router) {
        calls.on(router, HttpCall.RESTORE_ROWS, this::handle);
    }

    private void handle(HttpServerRequest request, String keyspace) {
        QueryString query = QueryString.parse(
                request.query(), Set.of("backup", "check", "end_leases", "missing", "count", "number", "ttls"));
        String backup = query.text("backup");
        boolean onlyCheck = query.flag("check");
        boolean endsLeases = query.flag("end_leases");
        boolean onlyMissing = query.flag("missing");
        boolean counts = query.flag("count");
        boolean needsTtls = query.flag("ttls");
        int wanted = query.number("number", 0, Integer.MAX_VALUE, ANY_NUMBER);
        if ((onlyMissing && endsLeases) || (counts && (onlyMissing || onlyCheck || endsLeases))) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "parameter 'missing' does not go with 'end_leases', and 'count' goes with no other flag");
        }
        if (backup.isEmpty() || backup.length() > BACKUP_CHARS_MAX) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "parameter 'backup' must identify the backup, in 1 to " + BACKUP_CHARS_MAX + " characters");
        }
        backends.checkName(keyspace);
        Actor actor = audit.actor(request);
        Author author = changes.author(request, keyspace);
        bodies.read(
                request,
                EtcdRoute.BYTES_MAX,
                body -> calls.guarded(request, () -> {
                    Restoration rows = rows(request, body, backup);
                    if (needsTtls || KeyspaceSubmission.hasTtls(rows)) {
                        start.requireFormat(DataDirectory.FORMAT_5, "a ttl in a keyspace");
                    }
                    if (onlyMissing) {
                        create(request, keyspace, wanted, new MissingKeys(rows.getRowsList()), onlyCheck, author);
                        return;
                    }
                    if (counts) {
                        count(request, number(keyspace, wanted), rows);
                        return;
                    }
                    Restoration part = rows.toBuilder()
                            .setOnlyCheck(onlyCheck)
                            .setEndsLeases(endsLeases)
                            .build();
                    restore(keyspace, wanted, part, actor)
                            .onSuccess(done ->
                                    request.response().setStatusCode(204).end())
                            .onFailure(failed -> calls.fail(request, Problems.of(failed)));
                }),
                refused -> calls.fail(request, refused));
    }

    /** This store may not have heard of a new keyspace yet, so only the leader can refute a number. */
    private Future<Integer> number(String keyspace, int wanted) {
        return backends.number(keyspace)
                .compose(known -> wanted == ANY_NUMBER || wanted == known
                        ? Future.succeededFuture(known)
                        : leader.report().map(report -> report.getKeyspacesList().stream()
                                .filter(each -> each.getNumber() == wanted
                                        && each.getName().equals(keyspace))
                                .findFirst()
                                .orElseThrow(EtcdError.NO_KEYSPACE::exception)
                                .getNumber()));
    }

    private void count(HttpServerRequest request, Future<Integer> keyspace, Restoration rows) {
        ByteString after = rows.getRowsCount() == 0
                ? ByteString.EMPTY
                : rows.getRows(0).getKey().getKv().getKey();
        keyspace.compose(number -> leader.count(number, after))
                .onSuccess(page -> calls.json(request, 200, JsonText.object(json -> {
                    json.writeNumberField("keys", page.getKeys());
                    json.writeNumberField("expiring_keys", page.getExpiringKeys());
                    json.writeBinaryField("last_key", page.getLastKey().toByteArray());
                    json.writeStringField("backup", page.getBackup());
                })))
                .onFailure(failed -> calls.fail(request, Problems.of(failed)));
    }

    private void create(
            HttpServerRequest request,
            String keyspace,
            int wanted,
            MissingKeys keys,
            boolean onlyCheck,
            Author author) {
        Optional<AuthenticateRequest> user = Optional.ofNullable(request.getHeader(KeyOutcome.USER_HEADER))
                .filter(_ -> !permissions.areNeeded())
                .map(RestoreRoute::user);
        String address = request.remoteAddress().hostAddress();
        number(keyspace, wanted)
                .compose(number -> user.map(named -> permissions.loginByPassword(
                                address, keyspace, named, () -> leader.authenticate(number, named)))
                        .orElseGet(() -> Future.succeededFuture(""))
                        .compose(login -> onlyCheck
                                ? keys.check(leader, number, login)
                                : keys.create(leader, number, login, author)))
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

    private Future<?> restore(String keyspace, int wanted, Restoration part, Actor actor) {
        Future<?> applied = number(keyspace, wanted)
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
