package dev.ashlar.store.http.command;

import java.util.List;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.audit.Change;
import dev.ashlar.store.audit.KeySpan;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;

/**
 * {@code DELETE /v1/kv?prefix=}.
 *
 * <ol>
 *   <li>All shards delete concurrently and independently. Only the deletions of one log entry are atomic.
 *   <li>A log entry examines a limited number of keys, so that a large range does not stall its shard. Further entries
 *       delete the rest, but skip keys that were written after the first entry.
 * </ol>
 *
 * <p>{@link RangeParts} submits the entries and combines their outcomes.
 */
@Singleton
public class RangeDeletion {
    private static final Set<String> KNOWN = Set.of("prefix", "all", KeyedWrites.REPLAY);

    private final KeyScopes scopes;
    private final Commands commands;
    private final RouteSupport calls;
    private final AuditLog audit;
    private final KeyedWrites keyed;

    @Inject
    RangeDeletion(KeyScopes scopes, Commands commands, RouteSupport calls, AuditLog audit, KeyedWrites keyed) {
        this.keyed = keyed;
        this.scopes = scopes;
        this.commands = commands;
        this.calls = calls;
        this.audit = audit;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.DELETE_RANGE, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        QueryString query = QueryString.parse(request.query(), KNOWN);
        String prefix = query.text("prefix");
        // Require the literal "all=true": "all=" from an empty shell variable must not delete every key.
        String all = query.get("all").orElse("false");
        if (!all.equals(prefix.isEmpty() ? "true" : "false")) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "give a prefix to delete the keys that begin with it, or all=true to delete every key");
        }
        for (CharSequence header :
                new CharSequence[] {HttpHeaders.IF_MATCH, HttpHeaders.IF_NONE_MATCH, Headers.FENCING, Headers.LEASE}) {
            if (request.headers().contains(header)) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, header + " is not for the deletion of a range");
            }
        }
        boolean isReplay = keyed.isReplay(request, query);
        // Each part has an age of its own: a late part deletes no key that was written after the first part.
        RangeParts.Submit submit =
                (shard, part, done) -> commands.submit(shard, keyed.arrived(part.in(scope.keyspace()), isReplay), done);
        KeySpan range = KeySpan.prefix(prefix);
        Reply reply = new Reply(request, scope.name(), range);
        new RangeParts(submit, reply).delete(prefix, scope.shards(), RouteSupport.idempotencyKey(request));
        // The reply logs the deletion, unless the store stops before.
        scope.author()
                .follow(
                        reply.logged.future(),
                        done -> done.succeeded()
                                ? List.of()
                                : List.of(new Change.RangeDeletion(range, Change.UNKNOWN, Change.UNKNOWN)));
    }

    private final class Reply implements RangeParts.Listener {
        private final HttpServerRequest request;
        private final String keyspace;
        private final KeySpan range;
        private final Actor actor;
        private final Promise<Void> logged = Promise.promise();

        Reply(HttpServerRequest request, String keyspace, KeySpan range) {
            this.request = request;
            this.keyspace = keyspace;
            this.range = range;
            this.actor = audit.actor(request);
        }

        @Override
        public void deleted(long keys, boolean atomic) {
            audit.rangeDeleted(actor, keyspace, range, keys);
            logged.complete();
            calls.json(request, 200, JsonText.object(json -> {
                json.writeNumberField("deleted", keys);
                json.writeBooleanField("atomic", atomic);
            }));
        }

        @Override
        public void failed(int shard, ApiException problem) {
            // Audit every request that may have deleted keys. A deletion can fail after some of its Raft commands
            // succeeded; the error is then TIMEOUT or INVALID_ARGUMENT. Any other error means that no key was deleted.
            if (problem.code() == ErrorCode.TIMEOUT || problem.code() == ErrorCode.INVALID_ARGUMENT) {
                audit.rangeDeleted(actor, keyspace, range, Change.UNKNOWN);
            }
            logged.complete();
            calls.fail(request, shard, problem);
        }
    }
}
