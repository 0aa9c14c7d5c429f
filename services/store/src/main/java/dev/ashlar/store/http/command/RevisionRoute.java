package dev.ashlar.store.http.command;

import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.RouteSupport;
import dev.ashlar.store.kv.KvCommand;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.replica.Replicas;

/**
 * {@code POST /v1/revision?above=}: has a new cluster begin above the revisions of a backup that is restored into it. Every
 * shard does so, since keys may come to another one than before. Safe to repeat.
 */
@Singleton
public class RevisionRoute {
    private final ClusterMap map;
    private final Replicas replicas;
    private final Commands commands;
    private final RouteSupport calls;
    private final AuditLog audit;

    @Inject
    RevisionRoute(ClusterMap map, Replicas replicas, Commands commands, RouteSupport calls, AuditLog audit) {
        this.map = map;
        this.replicas = replicas;
        this.commands = commands;
        this.calls = calls;
        this.audit = audit;
    }

    void register(@Observes Router router) {
        calls.post(router, "/v1/revision", this::handle);
    }

    private void handle(HttpServerRequest request) {
        QueryString query = QueryString.parse(request.query(), Set.of("above"));
        KvCommand.Raise raise = new KvCommand.Raise(query.number("above", 0, Limits.RAISED_REVISION_MAX, -1));
        if (replicas.format() < KvCommand.Raise.FORMAT) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "revisions can be raised when the cluster is finalized: `ashlar finalize`. Nothing was changed");
        }
        Actor actor = audit.actor(request);
        commands.submitToAll(
                calls.shards(map),
                CommandCall.of(raise),
                outcomes -> calls.guarded(request, () -> {
                    outcomes.forEach(outcome -> {
                        var unused = Outcome.result(outcome);
                    });
                    audit.event("restore_started", actor, "raise the revisions above " + raise.revision());
                    calls.json(request, 200, "{\"above\":" + raise.revision() + "}\n");
                }));
    }
}
