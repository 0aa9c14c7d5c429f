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

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.membership.ClusterMap;

/** {@code GET /v1/locks}: lists the currently held locks of all shards, sorted by name. */
@Singleton
public class LocksRoute {
    private static final CallPath PATH = CallPath.of(HttpCall.LIST_LOCKS);

    private final ClusterMap map;
    private final Commands commands;
    private final RouteSupport calls;

    @Inject
    LocksRoute(ClusterMap map, Commands commands, RouteSupport calls) {
        this.map = map;
        this.commands = commands;
        this.calls = calls;
    }

    void register(@Observes Router router) {
        router.route(PATH.route()).order(RouteSupport.ORDER).handler(routing -> {
            HttpServerRequest request = routing.request();
            if (request.path().equals(PATH.template())) {
                calls.guarded(request, () -> handle(request));
            } else {
                // With a trailing slash, "/v1/locks/" names a single lock and is not a listing. Pass the request on to
                // the route for single locks, which refuses the empty name.
                routing.next();
            }
        });
    }

    private void handle(HttpServerRequest request) {
        RouteSupport.checkMethod(request, PATH, PATH.template());
        QueryString query = QueryString.parse(request.query(), Set.of("prefix", "limit"));
        int max = query.number("limit", 1, Limits.LOCKS_LISTED_MAX, Limits.LOCKS_LISTED_MAX);
        KvCommand.FindLocks find = new KvCommand.FindLocks(query.text("prefix"), max);
        commands.submitToAll(
                calls.shards(map),
                CommandCall.of(find),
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
