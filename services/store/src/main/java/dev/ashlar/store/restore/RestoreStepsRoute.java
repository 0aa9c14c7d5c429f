package dev.ashlar.store.restore;

import java.util.Set;
import java.util.function.LongConsumer;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.command.Commands;
import dev.ashlar.store.http.command.Outcome;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.membership.ClusterMap;

/**
 * Routes that prepare a cluster for restoring a backup, and finish the restore. All are idempotent, and act on every
 * shard, since any shard may receive restored keys.
 *
 * <ul>
 *   <li>{@code POST /v1/revision?above=} raises each shard's revision counter above the backup's revisions, so that the
 *       new cluster reuses no ETag or fencing token.
 *   <li>{@code PUT /v1/restore} blocks clients' access to the keys, and {@code POST /v1/restore} allows it again.
 * </ul>
 */
@Singleton
public class RestoreStepsRoute {
    private final ClusterMap map;
    private final Commands commands;
    private final RouteSupport calls;
    private final AuditLog audit;

    @Inject
    RestoreStepsRoute(ClusterMap map, Commands commands, RouteSupport calls, AuditLog audit) {
        this.map = map;
        this.commands = commands;
        this.calls = calls;
        this.audit = audit;
    }

    void register(@Observes Router router) {
        calls.on(router, HttpCall.RAISE_REVISION, (request, name) -> raise(request));
        calls.on(router, HttpCall.CLOSE_OR_OPEN_KEYS, (request, name) -> close(request));
    }

    private void raise(HttpServerRequest request) {
        QueryString query = QueryString.parse(request.query(), Set.of("above"));
        KvCommand.Raise raise = new KvCommand.Raise(query.number("above", 0, Limits.RAISED_REVISION_MAX, -1));
        Actor actor = audit.actor(request);
        submit(request, calls.shards(map), raise, _ -> {
            audit.event("restore_started", actor, "raise the revisions above " + raise.revision());
            calls.json(request, 200, JsonText.object(json -> json.writeNumberField("above", raise.revision())));
        });
    }

    private void close(HttpServerRequest request) {
        var unused = QueryString.parse(request.query(), Set.of());
        boolean isClosed = request.method().equals(HttpMethod.PUT);
        Actor actor = audit.actor(request);
        KvCommand closing = new KvCommand.Closing(isClosed);
        int shards = calls.shards(map);
        LongConsumer respond = revision -> {
            audit.event(
                    isClosed ? "keys_closed" : "keys_opened",
                    actor,
                    (isClosed ? "close" : "open") + " the keys of /v1/kv to clients");
            calls.json(request, 200, JsonText.object(json -> {
                json.writeBooleanField("closed", isClosed);
                json.writeNumberField("revision", revision);
            }));
        };
        // Send the command that blocks or unblocks /v1/kv for a restore to shard 0 first, so that a refusal there
        // leaves all shards unchanged. Shard 0 also holds the keyspaces' keys, and refuses the command if, for example,
        // a migration from etcd is still writing to the default keyspace.
        submit(request, 1, closing, shards == 1 ? respond : _ -> submit(request, shards, closing, respond));
    }

    /**
     * Submits one step of a backup restore, such as blocking clients' access to the keys, to shards 0 to
     * {@code shards - 1}. Once all have applied it, calls {@code applied} with the revision of shard 0, for use in the
     * HTTP response.
     */
    private void submit(HttpServerRequest request, int shards, KvCommand command, LongConsumer applied) {
        commands.submitToAll(
                shards,
                CommandCall.of(command),
                outcomes -> calls.guarded(request, () -> {
                    outcomes.forEach(outcome -> {
                        var unused = Outcome.result(outcome);
                    });
                    applied.accept(((KvResult.Raised) Outcome.result(outcomes.getFirst())).revision());
                }));
    }
}
