package dev.ashlar.coordinator.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

import io.smallrye.common.annotation.NonBlocking;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.boot.StopQuestions;

/**
 * {@code GET /v1/gate}: whether the cluster would keep serving if a process stopped now. The leading coordinator answers.
 * Nothing follows from a question: the process asks for itself.
 */
@Path("/v1/gate")
@NonBlocking
@Produces(MediaType.APPLICATION_JSON)
public class GateResource {
    private static final int ORDINAL_MAX = 9_999;

    private final StopQuestions stops;
    private final LeaderRelay leader;

    @Inject
    GateResource(StopQuestions stops, LeaderRelay leader) {
        this.stops = stops;
        this.leader = leader;
    }

    /**
     * 400 {@code invalid_argument} for another StatefulSet or no ordinal, 404 when no such process has registered.
     *
     * @param statefulset {@code store} or {@code coordinator}
     * @param ordinal 0 to 9999
     */
    @GET
    public CompletionStage<Response> gate(
            @QueryParam("statefulset") String statefulset,
            @QueryParam("ordinal") String ordinal,
            @HeaderParam(HttpHeaders.AUTHORIZATION) String authorization,
            @HeaderParam(LeaderRelay.FORWARDED) String forwarded) {
        if (!"store".equals(statefulset) && !"coordinator".equals(statefulset)) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "statefulset must be store or coordinator");
        }
        if (ordinal == null) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "ordinal is missing");
        }
        long number = Checks.number("ordinal", ordinal, 0, 0, ORDINAL_MAX);
        String name = statefulset + "-" + number;
        return leader.answer(
                new LeaderRelay.Request(
                        HttpMethod.GET,
                        "/v1/gate?statefulset=" + statefulset + "&ordinal=" + number,
                        new byte[0],
                        authorization == null ? "" : authorization,
                        forwarded == null ? "" : forwarded),
                () -> answer(statefulset, name)
                        .thenApply(answer -> Response.ok(answer).build()));
    }

    private CompletionStage<GateAnswer> answer(String statefulset, String name) {
        return statefulset.equals("store")
                ? CompletableFuture.completedFuture(stops.store(name))
                : stops.coordinator(name, false);
    }
}
