package dev.ashlar.store.http;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.server.Leases;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.replica.Replicas;

/** {@code /v1/keyspaces/{name}/leases}: grants, renews, reads and revokes a keyspace's etcd leases over HTTP. */
@Singleton
public class LeaseRoute {
    private static final int BODY_BYTES_MAX = 1 << 10;
    private static final int LISTED_KEYS_MAX = 1_000;
    private static final long TTL_MS_DEFAULT = 30_000;
    private static final long SECOND_MS = 1_000;

    private final KeyScopes scopes;
    private final RouteSupport calls;
    private final Bodies bodies;

    @Inject
    LeaseRoute(KeyScopes scopes, RouteSupport calls, Bodies bodies) {
        this.scopes = scopes;
        this.calls = calls;
        this.bodies = bodies;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.GRANT_LEASE, this::grant);
        scopes.on(router, HttpCall.RENEW_LEASE, this::renew);
        scopes.on(router, HttpCall.GET_LEASE, this::read);
        scopes.on(router, HttpCall.REVOKE_LEASE, this::revoke);
    }

    private void grant(RoutingContext routing, KeyScope scope) {
        HttpServerRequest request = routing.request();
        QueryString.parse(request.query(), Set.of());
        bodies.read(
                request,
                BODY_BYTES_MAX,
                body -> calls.guarded(request, () -> grant(request, scope, body)),
                refused -> calls.fail(request, refused));
    }

    private void grant(HttpServerRequest request, KeyScope scope, byte[] body) {
        long ttlMs = JsonFields.parse(body, "the request", Set.of("ttl"))
                .durationMs("ttl", Limits.TTL_MS_MIN, Limits.TTL_MS_MAX, TTL_MS_DEFAULT);
        LeaseGrantRequest grant = Leases.withId(LeaseGrantRequest.newBuilder()
                .setTTL(Math.ceilDiv(ttlMs, SECOND_MS))
                .build());
        send(
                request,
                scope,
                Method.LEASE_GRANT,
                grant,
                LeaseGrantResponse.parser(),
                lease -> calls.json(
                        request, 201, JsonText.object(json -> writeLease(json, lease.getID(), lease.getTTL()))));
    }

    private void renew(RoutingContext routing, KeyScope scope) {
        HttpServerRequest request = routing.request();
        QueryString.parse(request.query(), Set.of());
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(id(routing)).build();
        // Discard the request body. A lease renewal needs none, but some clients send one with every POST.
        ProblemAnswer.discardBody(routing.vertx(), request);
        send(request, scope, Method.LEASE_KEEP_ALIVE, renewal, LeaseKeepAliveResponse.parser(), lease -> {
            if (lease.getTTL() <= 0) {
                throw LeaseCalls.notFound();
            }
            calls.json(request, 200, JsonText.object(json -> writeLease(json, lease.getID(), lease.getTTL())));
        });
    }

    private void read(RoutingContext routing, KeyScope scope) {
        HttpServerRequest request = routing.request();
        boolean withKeys = QueryString.parse(request.query(), Set.of("keys")).flag("keys");
        LeaseTimeToLiveRequest read = LeaseTimeToLiveRequest.newBuilder()
                .setID(id(routing))
                .setKeys(withKeys)
                .build();
        send(request, scope, Method.LEASE_TIME_TO_LIVE, read, LeaseTimeToLiveResponse.parser(), lease -> {
            if (lease.getTTL() < 0) {
                throw LeaseCalls.notFound();
            }
            calls.json(request, 200, JsonText.object(json -> {
                writeLease(json, lease.getID(), lease.getGrantedTTL());
                json.writeNumberField("expires_in_ms", lease.getTTL() * SECOND_MS);
                if (withKeys) {
                    writeKeys(json, lease.getKeysList());
                }
            }));
        });
    }

    private void revoke(RoutingContext routing, KeyScope scope) {
        HttpServerRequest request = routing.request();
        QueryString.parse(request.query(), Set.of());
        LeaseRevokeRequest revocation =
                LeaseRevokeRequest.newBuilder().setID(id(routing)).build();
        send(
                request,
                scope,
                Method.LEASE_REVOKE,
                revocation,
                LeaseRevokeResponse.parser(),
                revoked -> calls.empty(
                        request, 204, Replicas.KEYSPACES, revoked.getHeader().getRevision()));
    }

    private <R> void send(
            HttpServerRequest request,
            KeyScope scope,
            Method method,
            Message call,
            Parser<R> parser,
            Consumer<R> respond) {
        new LeaseCalls(request, scope)
                .send(
                        method,
                        call,
                        parser,
                        response -> calls.guarded(request, () -> respond.accept(response)),
                        refused -> calls.fail(request, refused));
    }

    private static long id(RoutingContext routing) {
        return LeaseCalls.id(routing.pathParam("id"));
    }

    private static void writeLease(JsonGenerator json, long lease, long ttlS) throws IOException {
        json.writeStringField("id", LeaseCalls.text(lease));
        json.writeNumberField("ttl_ms", ttlS * SECOND_MS);
    }

    /**
     * Writes up to {@link #LISTED_KEYS_MAX} keys of a lease as JSON, skipping keys that are not valid in the HTTP API.
     * The field {@code more} says whether any key was left out.
     */
    private static void writeKeys(JsonGenerator json, List<ByteString> all) throws IOException {
        List<String> listed = all.stream()
                .map(key -> Keys.nameOf(key.toByteArray()))
                .filter(name -> !name.isEmpty())
                .limit(LISTED_KEYS_MAX)
                .toList();
        json.writeArrayFieldStart("keys");
        for (String key : listed) {
            json.writeString(key);
        }
        json.writeEndArray();
        json.writeBooleanField("more", listed.size() < all.size());
    }
}
