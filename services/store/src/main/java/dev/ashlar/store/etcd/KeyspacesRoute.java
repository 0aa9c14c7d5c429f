package dev.ashlar.store.etcd;

import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;

import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.store.http.AccessRoute;
import dev.ashlar.store.http.RouteSupport;

/**
 * {@code /v1/keyspaces}: lists the keyspaces of etcd's API, creates and deletes them, and sets their limits. Every request
 * may be sent twice.
 */
@Singleton
class KeyspacesRoute {
    private static final String PATH = "/v1/keyspaces";
    private static final int REQUESTS_PER_S_MAX = 9_999_999;

    private final LeaderCalls leader;
    private final EtcdBackends backends;
    private final AccessRoute access;
    private final RouteSupport calls;
    private final KeyspaceAudit audit;
    private final DeclaredKeyspaces declared;

    @Inject
    KeyspacesRoute(
            LeaderCalls leader,
            EtcdBackends backends,
            AccessRoute access,
            RouteSupport calls,
            KeyspaceAudit audit,
            DeclaredKeyspaces declared) {
        this.access = access;
        this.leader = leader;
        this.backends = backends;
        this.calls = calls;
        this.audit = audit;
        this.declared = declared;
    }

    void register(@Observes Router router) {
        calls.on(router, PATH, "GET, HEAD", (request, name) -> list(request));
        calls.on(router, PATH + "/:name", "PUT, DELETE", this::change);
    }

    private void list(HttpServerRequest request) {
        QueryString.parse(request.query(), Set.of());
        answer(request, leader.report(), report -> {
            JsonArray keyspaces = new JsonArray();
            report.getKeyspacesList().stream()
                    .filter(keyspace -> access.permits(request, new Permission.Keyspace(keyspace.getName())))
                    .forEach(keyspace -> keyspaces.add(json(keyspace)));
            JsonArray problems = new JsonArray();
            declared.problems().forEach((name, problem) -> {
                if (access.permits(request, new Permission.Keyspace(name))) {
                    problems.add(problem);
                }
            });
            calls.json(
                    request, 200, new JsonObject().put("keyspaces", keyspaces).put("problems", problems) + "\n");
        });
    }

    private static JsonObject json(KeyspaceState keyspace) {
        return new JsonObject()
                .put("name", keyspace.getName())
                .put("revision", keyspace.getRevision())
                .put("bytes", keyspace.getBytes())
                .put("quota_bytes", keyspace.getQuotaBytes())
                .put("requests_per_s", keyspace.getRequestsPerS())
                .put("full", FullKeyspaces.isFull(keyspace.getBytes(), keyspace.getQuotaBytes()));
    }

    private void change(HttpServerRequest request, String name) {
        if (request.method().equals(HttpMethod.DELETE)) {
            QueryString.parse(request.query(), Set.of());
            KeyspaceDeletion deletion =
                    KeyspaceDeletion.newBuilder().setName(name).build();
            answer(
                    request,
                    audit.event(
                            "keyspace_deleted",
                            audit.actor(request),
                            "delete keyspace " + LogLine.escape(name),
                            leader.apply(KeyspaceCommand.newBuilder()
                                    .setDeletion(deletion)
                                    .build())),
                    deleted -> request.response().setStatusCode(204).end());
            return;
        }
        QueryString query = QueryString.parse(request.query(), Set.of("quota_bytes", "requests_per_s"));
        long quotaBytes = query.number("quota_bytes", 0, Long.MAX_VALUE, 0);
        int requestsPerS = query.number("requests_per_s", 0, REQUESTS_PER_S_MAX, 0);
        backends.checkName(name);
        KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                .setName(name)
                .setQuotaBytes(quotaBytes)
                .setRequestsPerS(requestsPerS)
                .build();
        answer(
                request,
                audit.event(
                        "keyspace_set",
                        audit.actor(request),
                        KeyspaceAudit.words(creation),
                        leader.apply(KeyspaceCommand.newBuilder()
                                .setCreation(creation)
                                .build())),
                created -> calls.json(
                        request,
                        200,
                        new JsonObject()
                                        .put("name", name)
                                        .put("quota_bytes", quotaBytes)
                                        .put("requests_per_s", requestsPerS)
                                + "\n"));
    }

    private <T> void answer(HttpServerRequest request, Future<T> result, java.util.function.Consumer<T> then) {
        result.onSuccess(value -> calls.guarded(request, () -> then.accept(value)))
                .onFailure(failed -> calls.fail(request, Problems.of(failed)));
    }
}
