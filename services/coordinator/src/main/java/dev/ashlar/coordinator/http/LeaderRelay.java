package dev.ashlar.coordinator.http;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;
import dev.ashlar.access.audit.Actor;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.relay.Relay;

/**
 * Answers what only the leading coordinator can answer, on any coordinator.
 *
 * <ol>
 *   <li>This one leads: it answers itself, once a quorum has confirmed that.
 *   <li>Another one does: the request goes there once, and its answer comes back unchanged.
 *   <li>Nobody is known to lead, or the request was sent on before: {@code no_leader}. {@link Relay} has the other
 *       failures.
 * </ol>
 */
@ApplicationScoped
public class LeaderRelay {
    static final String FORWARDED = "Ashlar-Forwarded";

    private static final int VIEW_TIMEOUT_MS = 1_500;
    private static final int TIMEOUT_MS = 12_000;
    private static final int RETRY_AFTER_MS = 1_000;

    /** What is asked of the leader. {@code authorization} is empty when the client sent none. */
    record Request(
            HttpMethod method, String uri, byte[] body, String authorization, String forwarded, Optional<Actor> actor) {
        /** A request that changes nothing, so that the leader need not know its sender. */
        Request(HttpMethod method, String uri, byte[] body, String authorization, String forwarded) {
            this(method, uri, body, authorization, forwarded, Optional.empty());
        }
    }

    private final CoordinatorNode node;
    private final ObjectMapper json;
    private final Relay relay;

    @Inject
    LeaderRelay(CoordinatorNode node, Vertx vertx, ObjectMapper json, Access access) {
        this.node = node;
        this.json = json;
        this.relay = new Relay("leading coordinator", vertx, access, new HttpClientOptions().setMaxPoolSize(12));
    }

    /** On an event loop. Fails with an {@link ApiException}. */
    CompletionStage<Response> answer(Request request, Supplier<CompletionStage<Response>> here) {
        Optional<CoordinatorNode.Running> running = node.running();
        if (running.isEmpty()) {
            throw noLeader("the coordinators' group is not formed yet: " + node.waitingFor());
        }
        if (running.get().group().leads()) {
            return asLeader(here);
        }
        return send(request, TIMEOUT_MS).map(LeaderRelay::relayed).toCompletionStage();
    }

    /**
     * Responds after a quorum has confirmed that this coordinator leads, and otherwise fails with {@code no_leader}.
     * Called on an event loop, where {@code here} runs too.
     */
    <T> CompletionStage<T> asLeader(Supplier<CompletionStage<T>> here) {
        CoordinatorNode.Running running = node.running()
                .orElseThrow(() -> noLeader("the coordinators' group is not formed yet: " + node.waitingFor()));
        Context context = Vertx.currentContext();
        return running.group()
                .confirmed()
                .thenComposeAsync(_ -> here.get(), task -> context.runOnContext(_ -> task.run()));
    }

    /**
     * The leader's view of the cluster; empty when this coordinator leads, and when the leader is unknown or does not
     * respond. Never fails. A coordinator that believes to lead first asks a quorum, from which it learns of a successor.
     */
    Future<Optional<ClusterView>> view(String forwarded, boolean timeline) {
        if (node.running().filter(running -> running.group().leads()).isEmpty()) {
            return viewOfOther(forwarded, timeline);
        }
        return Future.fromCompletionStage(node.running().orElseThrow().group().confirmed(), Vertx.currentContext())
                .transform(confirmed -> confirmed.succeeded()
                        ? Future.succeededFuture(Optional.empty())
                        : viewOfOther(forwarded, timeline));
    }

    private Future<Optional<ClusterView>> viewOfOther(String forwarded, boolean timeline) {
        return send(
                        new Request(HttpMethod.GET, "/v1/cluster?timeline=" + timeline, new byte[0], "", forwarded),
                        VIEW_TIMEOUT_MS)
                .map(this::parseView)
                .otherwise(silent -> Optional.empty());
    }

    private Optional<ClusterView> parseView(HttpAnswer response) {
        try {
            return response.status() == 200
                    ? Optional.of(json.readValue(response.body().getBytes(), ClusterView.class))
                    : Optional.empty();
        } catch (IOException invalid) {
            return Optional.empty();
        }
    }

    private Future<HttpAnswer> send(Request request, long timeoutMs) {
        Optional<String> leader = node.running()
                .flatMap(running -> running.group().leader())
                .map(node::httpAddress)
                .filter(address -> !address.isEmpty()
                        && !address.equals(node.status(false).orElseThrow().httpAddress()));
        if (!request.forwarded().isEmpty() || leader.isEmpty()) {
            return Future.failedFuture(noLeader("this coordinator does not lead the others"));
        }
        Relay.Request onward = new Relay.Request(List.of(leader.get()), request.method(), request.uri(), headers -> {
            headers.set(FORWARDED, node.name());
            if (!request.authorization().isEmpty() && !headers.contains(HttpHeaders.AUTHORIZATION)) {
                headers.set(HttpHeaders.AUTHORIZATION, request.authorization());
            }
            request.actor().ifPresent(actor -> headers.set(Actor.HEADER, actor.toHeader()));
            if (request.body().length > 0) {
                headers.set(HttpHeaders.CONTENT_TYPE, "application/json");
            }
        });
        return relay.exchange(onward, Buffer.buffer(request.body()), timeoutMs);
    }

    private static Response relayed(HttpAnswer from) {
        Response.ResponseBuilder answer =
                Response.status(from.status()).entity(from.body().toString());
        copy(from, answer, HttpHeaders.CONTENT_TYPE);
        copy(from, answer, HttpHeaders.RETRY_AFTER);
        return answer.build();
    }

    private static void copy(HttpAnswer from, Response.ResponseBuilder to, String header) {
        String value = from.headers().get(header);
        if (value != null) {
            to.header(header, value);
        }
    }

    private static ApiException noLeader(String detail) {
        return new ApiException(ErrorCode.NO_LEADER, detail, RETRY_AFTER_MS);
    }
}
