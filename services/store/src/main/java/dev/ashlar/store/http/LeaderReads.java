package dev.ashlar.store.http;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;

/**
 * Linearizable reads of a lock's holder or of the change history of keys. The shard's leader serves them, whichever
 * store the client calls.
 */
@Singleton
public class LeaderReads {
    /**
     * Callback that looks up data, such as a lock's holder, in the leader's replica. Returns the JSON response body; an
     * empty result becomes a 404. Runs on the event loop of the request.
     */
    public interface Query {
        Optional<String> run(Replica replica) throws IOException;
    }

    /** A read that returns JSON, and runs on another thread because it is too slow for an event loop. */
    public interface AsyncQuery {
        CompletableFuture<String> run(Replica replica);
    }

    private final Vertx vertx;
    private final Reads reads;
    private final RequestDeadlines deadlines;
    private final Membership membership;

    @Inject
    LeaderReads(Vertx vertx, Reads reads, RequestDeadlines deadlines, Membership membership) {
        this.vertx = vertx;
        this.reads = reads;
        this.deadlines = deadlines;
        this.membership = membership;
    }

    /**
     * Runs a linearizable read on the shard's leader, and responds with 200 and the result, or with 404 if nothing was
     * found.
     *
     * @param name the lock or key that is read
     * @param none the message of the 404
     */
    public void read(HttpServerRequest request, String name, int shard, Query query, String none) {
        PendingRequest exchange = exchange(request, KeyspaceRef.KEY_TABLE, name, shard);
        reads.read(exchange, ReadOptions.PLAIN, (pending, options, replica) -> query.run(open(pending, replica))
                .ifPresentOrElse(
                        found -> respond(pending, replica, found), () -> pending.fail(ErrorCode.NOT_FOUND, none)));
    }

    /** Runs an asynchronous read on the shard's leader, and responds with 200 and the result, or with the error. */
    public void read(HttpServerRequest request, KeyspaceRef keyspace, String name, int shard, AsyncQuery query) {
        PendingRequest exchange = exchange(request, keyspace, name, shard);
        reads.read(exchange, ReadOptions.PLAIN, (pending, options, replica) -> query.run(open(pending, replica))
                .whenComplete((found, failed) -> pending.onLoop(() -> {
                    if (failed == null) {
                        respond(pending, replica, found);
                    } else {
                        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
                        pending.fail(
                                cause instanceof ApiException refused
                                        ? refused
                                        : new ApiException(
                                                ErrorCode.INTERNAL, "it cannot be read: " + cause.getMessage()));
                    }
                })));
    }

    private static Replica open(PendingRequest pending, Replica replica) {
        if (pending.keyspace().isKeyTable() && replica.kv().keyTable().isBeingRestored()) {
            throw KeyTableStatus.closedError();
        }
        return replica;
    }

    private PendingRequest exchange(HttpServerRequest request, KeyspaceRef keyspace, String name, int shard) {
        PendingRequest exchange = new PendingRequest(request, vertx.getOrCreateContext(), keyspace, name, shard);
        deadlines.add(exchange, System.nanoTime());
        return exchange;
    }

    private void respond(PendingRequest pending, Replica replica, String found) {
        if (pending.claim()) {
            pending.head(
                            200,
                            membership.name(),
                            replica.kv().keys(pending.keyspace()).revision())
                    .headers()
                    .set(HttpHeaders.CONTENT_TYPE, Headers.JSON)
                    .set(Headers.CONSISTENCY, Headers.LINEARIZABLE);
            pending.end(found.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        }
    }
}
