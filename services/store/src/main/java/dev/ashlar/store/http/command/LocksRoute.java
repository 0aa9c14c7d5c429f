package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;

/** {@code GET /v1/locks}: lists the currently held locks of all shards, or of a keyspace, sorted by name. */
@Singleton
public class LocksRoute {
    private final KeyScopes scopes;
    private final StoreStart start;
    private final Commands commands;
    private final RouteSupport calls;

    @Inject
    LocksRoute(KeyScopes scopes, StoreStart start, Commands commands, RouteSupport calls) {
        this.scopes = scopes;
        this.start = start;
        this.commands = commands;
        this.calls = calls;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.LIST_LOCKS, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        LockRoute.requireFormat(start, scope);
        QueryString query = QueryString.parse(request.query(), Set.of("prefix", "limit"));
        int max = query.number("limit", 1, Limits.LOCKS_LISTED_MAX, Limits.LOCKS_LISTED_MAX);
        KvCommand.FindLocks find = new KvCommand.FindLocks(query.text("prefix"), max);
        commands.submitToAll(
                scope.shards(),
                CommandCall.of(find).in(scope.keyspace()),
                outcomes -> calls.guarded(request, () -> {
                    List<HeldLock> locks = new ArrayList<>();
                    boolean more = false;
                    for (Outcome outcome : outcomes) {
                        if (Outcome.result(outcome)
                                instanceof KvResult.HeldLocks(List<HeldLock> held, boolean further)) {
                            locks.addAll(held);
                            more |= further;
                        }
                    }
                    locks.sort(Comparator.comparing(HeldLock::name));
                    calls.json(
                            request,
                            200,
                            LockJson.list(locks.subList(0, Math.min(max, locks.size())), more || locks.size() > max));
                }));
    }
}
