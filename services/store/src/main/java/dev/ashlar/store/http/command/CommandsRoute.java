package dev.ashlar.store.http.command;

import java.util.List;
import java.util.Optional;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.forward.Leaders;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.forward.command.CommandProtocol;
import dev.ashlar.store.forward.command.CommandWire;
import dev.ashlar.store.forward.command.LocalCommands;
import dev.ashlar.store.membership.ClusterMap;

/**
 * {@code POST /internal/v1/shards/{id}/commands}: commands that another store has validated and forwards to the leader.
 * A store that is not the leader submits nothing, and responds with the leader's address.
 */
@Singleton
public class CommandsRoute {
    private final ClusterMap map;
    private final Leaders leaders;
    private final LocalCommands commands;
    private final Bodies bodies;
    private final RequestDeadlines deadlines;

    @Inject
    CommandsRoute(ClusterMap map, Leaders leaders, LocalCommands commands, Bodies bodies, RequestDeadlines deadlines) {
        this.deadlines = deadlines;
        this.map = map;
        this.leaders = leaders;
        this.commands = commands;
        this.bodies = bodies;
    }

    void register(@Observes Router router) {
        router.route(HttpMethod.POST, "/internal/v1/shards/:shard/commands")
                .order(RouteSupport.ORDER)
                .handler(this::handle);
    }

    private void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        try {
            int shard = shard(routing.pathParam("shard"));
            long arrivedNanos = deadlines.arrivalNanos() - CommandProtocol.ageNanos(request.headers());
            bodies.read(
                    request,
                    Limits.COMMANDS_BODY_BYTES_MAX,
                    body -> execute(request, shard, body, arrivedNanos),
                    refused -> ProblemAnswer.send(request, refused));
        } catch (ApiException refused) {
            ProblemAnswer.send(request, refused);
        }
    }

    private void execute(HttpServerRequest request, int shard, byte[] body, long arrivedNanos) {
        Optional<List<CommandCall>> calls = CommandWire.readCalls(body, arrivedNanos);
        if (calls.isEmpty()) {
            ProblemAnswer.send(request, new ApiException(ErrorCode.INVALID_ARGUMENT, CommandProtocol.UNKNOWN_COMMAND));
            return;
        }
        commands.execute(shard, calls.get())
                .ifPresentOrElse(
                        results -> results.onSuccess(told -> {
                            if (!request.response().closed()) {
                                request.response().end(Buffer.buffer(CommandWire.told(told)));
                            }
                        }),
                        () -> notLeader(request, shard));
    }

    private void notLeader(HttpServerRequest request, int shard) {
        request.response().putHeader(Headers.NOT_LEADER, leaders.address(shard));
        ProblemAnswer.send(request, LeaderWait.noLeader(shard, "this store does not lead it"));
    }

    private int shard(String text) {
        if (map.shards() == 0) {
            throw new ApiException(ErrorCode.NO_LEADER, "this store has not been registered yet", 1_000);
        }
        if (text.matches("\\d{1,4}") && Integer.parseInt(text) < map.shards()) {
            return Integer.parseInt(text);
        }
        throw new ApiException(ErrorCode.INVALID_ARGUMENT, "there is no shard '" + text + "'");
    }
}
