package dev.ashlar.store.etcd.admin;

import java.io.IOException;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.proto.CopyStatus;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceSetup;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.server.FieldCount;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.EtcdRoute;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.adapter.Problems;

/**
 * {@code POST /v1/keyspaces/{name}/copy}: one step of {@code ashlar migrate}. The body is a {@link CopyStep}, and the response a
 * {@link CopyStatus}. A request may be sent twice. With {@code ?check=true}, no step runs, and the response is a
 * {@link KeyspaceSetup}.
 */
@Singleton
class CopyRoute {
    /** The command around the step must fit into a request to the leader. */
    private static final int BODY_BYTES_MAX = EtcdRoute.BYTES_MAX - 64;

    private final Bodies bodies;
    private final EtcdBackends backends;
    private final LeaderCalls leader;
    private final RouteSupport calls;
    private final KeyspaceAudit audit;
    private final SetupCheck setup;

    @Inject
    CopyRoute(
            Bodies bodies,
            EtcdBackends backends,
            LeaderCalls leader,
            RouteSupport calls,
            KeyspaceAudit audit,
            SetupCheck setup) {
        this.bodies = bodies;
        this.backends = backends;
        this.leader = leader;
        this.calls = calls;
        this.audit = audit;
        this.setup = setup;
    }

    void register(@Observes Router router) {
        calls.on(router, HttpCall.COPY_KEYSPACE, this::handle);
    }

    private void handle(HttpServerRequest request, String keyspace) {
        boolean checks = QueryString.parse(request.query(), Set.of("check")).flag("check");
        backends.checkName(keyspace);
        Actor actor = audit.actor(request);
        bodies.read(
                request,
                BODY_BYTES_MAX,
                body -> calls.guarded(request, () -> (checks
                                ? setup.of(keyspace).map(KeyspaceSetup::toByteArray)
                                : execute(keyspace, parse(request, body), actor).map(ByteString::toByteArray))
                        .onSuccess(status -> request.response()
                                .putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream")
                                .end(Buffer.buffer(status)))
                        .onFailure(failed -> calls.fail(request, Problems.of(failed)))),
                refused -> calls.fail(request, refused));
    }

    private static CopyStep parse(HttpServerRequest request, byte[] body) {
        try {
            ParsedBodies.reserve(
                    request,
                    new FieldCount(Integer.MAX_VALUE)
                            .add(CodedInputStream.newInstance(body), ParsedBodies.type("CopyStep")));
            return CopyStep.parseFrom(body);
        } catch (IOException wrong) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "the body is no step of a migration. Nothing was changed");
        }
    }

    private Future<ByteString> execute(String keyspace, CopyStep step, Actor actor) {
        Future<ByteString> status = backends.number(keyspace)
                .compose(number -> step.getKind() == CopyStep.Kind.READ
                        ? leader.copied(number, step)
                        : leader.apply(KeyspaceCommand.newBuilder()
                                .setKeyspace(number)
                                .setRestoration(Restoration.newBuilder().setCopy(step))
                                .build()));
        String what = "etcd " + Long.toHexString(step.getSource()) + " into keyspace " + keyspace;
        return switch (step.getKind()) {
            case BEGIN -> audited(status, CopyStatus.State.COPYING, "migration_started", actor, "copy " + what);
            case CUTOVER ->
                audited(
                        status,
                        CopyStatus.State.CUT_OVER,
                        "migration_cut_over",
                        actor,
                        "finish the copy of " + what + " at revision "
                                + step.getPosition().getRevision());
            case DISCARD ->
                audited(status, CopyStatus.State.EMPTY, "migration_aborted", actor, "discard the copy of " + what);
            default -> status;
        };
    }

    /** Records an event if a step has led to its state, or may have. */
    private Future<ByteString> audited(
            Future<ByteString> status, CopyStatus.State goal, String kind, Actor actor, String what) {
        return status.transform(done ->
                done.failed() || stateIn(done.result()) == goal ? audit.event(kind, actor, what, status) : status);
    }

    private static CopyStatus.State stateIn(ByteString status) {
        try {
            return CopyStatus.parseFrom(status).getState();
        } catch (InvalidProtocolBufferException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }
}
