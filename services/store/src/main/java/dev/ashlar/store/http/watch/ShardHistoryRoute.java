package dev.ashlar.store.http.watch;

import java.io.IOException;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.watch.RowSource;

/**
 * {@code GET /internal/v1/shards/{id}/history?after=}: returns a shard's changes after a revision, so that a store
 * without a replica of the shard can serve watches on it. Any replica may respond, since all replicas apply the same
 * entries.
 */
@Singleton
public class ShardHistoryRoute {
    private static final int BYTES_MAX = 1 << 20;

    private final Vertx vertx;
    private final Replicas replicas;
    private final RouteSupport calls;
    private final LoginGate logins;
    private final MigrationGate gate;

    @Inject
    ShardHistoryRoute(Vertx vertx, Replicas replicas, RouteSupport calls, LoginGate logins, MigrationGate gate) {
        this.gate = gate;
        this.logins = logins;
        this.vertx = vertx;
        this.replicas = replicas;
        this.calls = calls;
    }

    void register(@Observes Router router) {
        router.route(HttpMethod.GET, "/internal/v1/shards/:shard/history")
                .order(RouteSupport.ORDER)
                .handler(routing ->
                        calls.guarded(routing.request(), () -> handle(routing.request(), routing.pathParam("shard"))));
    }

    private void handle(HttpServerRequest request, String shard) {
        QueryString query = QueryString.parse(request.query(), Set.of("after", "bytes"));
        String after = query.text("after");
        // The parameter "after" is the revision after which changes are returned. Another store sends Long.MAX_VALUE to
        // get only the shard's current revision and no changes, so accept values up to that.
        boolean isRevision = after.matches("\\d{1,19}") && Long.parseUnsignedLong(after) >= 0;
        if (!shard.matches("\\d{1,4}") || !isRevision) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "no such shard or revision");
        }
        int bytes = query.number("bytes", 1, BYTES_MAX, BYTES_MAX);
        Replica replica = replicas.of(Integer.parseInt(shard));
        if (replica == null) {
            throw new ApiException(ErrorCode.NO_LEADER, "there is no replica of shard " + shard + " here", 1_000);
        }
        gate.check(replica);
        long revision = Long.parseLong(after);
        // Reserve more memory than the request's "bytes" limit for the response: a single record of key changes may
        // exceed the limit, and the records are in memory twice, as objects and as the encoded response.
        MemoryWait.reserve(ConnectionMemory.of(request).account(), Resource.RESPONSE_BYTES, 2L * (bytes + BYTES_MAX))
                .onSuccess(memory -> send(request, replica, revision, bytes, memory))
                .onFailure(late -> ProblemAnswer.send(request, MemoryWait.refusal()));
    }

    private void send(HttpServerRequest request, Replica replica, long after, int bytes, Reservation memory) {
        vertx.executeBlocking(() -> replica.kv().history(after, bytes).encode(), false)
                .onComplete(read -> {
                    if (logins.closesKeyTable(replica)) {
                        ProblemAnswer.send(request, KeyspaceRef.loginRequired());
                    } else if (read.succeeded() && !request.response().closed()) {
                        if (replica.kv().keyTable().isBeingRestored()) {
                            request.response().putHeader(RowSource.RESTORING, "true");
                        }
                        request.response().end(Buffer.buffer(read.result()));
                    } else if (read.failed()) {
                        String why = read.cause() instanceof IOException
                                ? read.cause().getMessage()
                                : "it failed";
                        ProblemAnswer.send(request, new ApiException(ErrorCode.INTERNAL, "no history: " + why));
                    }
                    memory.close();
                });
    }
}
