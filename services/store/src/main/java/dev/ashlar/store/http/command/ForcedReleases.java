package dev.ashlar.store.http.command;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.audit.AuditLog;
import dev.ashlar.store.audit.KeySpan;

/**
 * Records who has released the lock of another owner. A lock does not know the token that took it, so the release
 * itself says that it is forced, with the header {@code Ashlar-Force: true}. Runs on event loops.
 */
@Singleton
class ForcedReleases {
    private static final String LOCKS = CallPath.of(HttpCall.CHANGE_LOCK).prefix();

    private final AuditLog audit;
    private final RouteSupport calls;

    @Inject
    ForcedReleases(AuditLog audit, RouteSupport calls) {
        this.audit = audit;
        this.calls = calls;
    }

    void register(@Observes Router router) {
        router.route().method(HttpMethod.DELETE).order(AccessFilter.ORDER + 1).handler(this::follow);
    }

    private void follow(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        calls.guarded(request, () -> {
            if (KeyspacePath.plain(request.path()).startsWith(LOCKS) && RouteSupport.flag(request, "Ashlar-Force")) {
                Actor actor = audit.actor(request);
                routing.addHeadersEndHandler(_ -> record(request, actor));
            }
            routing.next();
        });
    }

    private void record(HttpServerRequest request, Actor actor) {
        int status = request.response().getStatusCode();
        if (status != 204 && status != 504) {
            return;
        }
        String keyspace =
                KeyspacePath.of(request.path()).map(KeyspacePath::keyspace).orElse(Keyspaces.DEFAULT_NAME);
        String lock =
                PercentDecoder.decode(KeyspacePath.plain(request.path()).substring(LOCKS.length()), false, "the name");
        String owner = QueryString.find(request.query(), "owner");
        // The coordinators show an event to the tokens of a keyspace that it names without quotes. A token for a
        // prefix must not learn the names of other locks, so the quotes keep this event to administrators.
        audit.tenantEvent(
                "lock_forced",
                keyspace,
                actor,
                (status == 504 ? "outcome unknown: " : "") + "in keyspace \"" + keyspace + "\", release the lock "
                        + LogLine.escape(lock) + (owner.isEmpty() ? "" : ", held by " + LogLine.escape(owner)),
                KeySpan.NONE);
    }
}
