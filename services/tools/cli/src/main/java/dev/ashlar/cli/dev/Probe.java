package dev.ashlar.cli.dev;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.output.ClusterJson;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.launch.Ports;

/** Queries the health of local servers over HTTP. A server that does not respond within a second is not ready. */
final class Probe {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int OK = 200;
    private static final int UNAUTHENTICATED = 401;
    private static final int CONFLICT = 409;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    /** Whether a process's readiness endpoint returns 200. */
    boolean ready(Ports ports) throws InterruptedException {
        return get(ports.readyUrl()).isPresent();
    }

    /**
     * Returns the number of shards with a leader, according to the first store that responds; -1 if none does. The
     * request has no bearer token, so it gets a 401 if authentication is on. This method then returns {@code shards},
     * as if all had a leader, and startup relies on the stores' readiness checks alone.
     */
    int shardsWithLeader(List<String> storeUrls, int shards) throws InterruptedException {
        for (String url : storeUrls) {
            Optional<HttpResponse<byte[]>> response = send(url + "/v1/cluster");
            if (response.filter(r -> r.statusCode() == UNAUTHENTICATED).isPresent()) {
                return shards;
            }
            if (response.filter(r -> r.statusCode() == OK).isPresent()) {
                try {
                    ClusterView view =
                            ClusterJson.view(JsonValue.parse(response.get().body()));
                    return view.shards() == null
                            ? 0
                            : (int) view.shards().stream()
                                    .filter(shard -> shard.leaderReplica() != 0)
                                    .count();
                } catch (IOException notYet) {
                    // The response is not valid JSON, so ask the next store for the cluster status.
                }
            }
        }
        return -1;
    }

    /**
     * Whether all the named keyspaces exist, according to a store's {@code GET /v1/keyspaces}. A 401 counts as true:
     * the probe has no bearer token, but the store has already reported ready, which it does only once the keyspaces
     * exist. Other failed requests count as false.
     *
     * @throws CliException if a keyspace is missing and the response says why the store cannot create it, such as a
     *     reserved name or too old an on-disk format
     */
    boolean hasKeyspaces(String storeUrl, List<String> names) throws InterruptedException {
        if (names.isEmpty()) {
            return true;
        }
        Optional<HttpResponse<byte[]>> response = send(storeUrl + "/v1/keyspaces");
        int status = response.map(HttpResponse::statusCode).orElse(0);
        if (status != OK && status != CONFLICT) {
            return status == UNAUTHENTICATED;
        }
        JsonValue list;
        try {
            list = JsonValue.parse(response.orElseThrow().body());
        } catch (IOException cutOff) {
            return false;
        }
        List<String> missing = new ArrayList<>(names);
        list.path("keyspaces")
                .forEach(keyspace -> missing.removeIf(keyspace.path("name").asText()::equals));
        List<String> causes =
                new ArrayList<>(status == CONFLICT ? List.of(list.path("detail").asText()) : List.of());
        list.path("problems").forEach(problem -> causes.add(problem.asText()));
        if (!missing.isEmpty() && !causes.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the cluster was stopped, since it cannot create " + String.join(", ", missing) + ": "
                            + String.join("; ", causes));
        }
        return missing.isEmpty();
    }

    private Optional<HttpResponse<byte[]>> get(String url) throws InterruptedException {
        return send(url).filter(r -> r.statusCode() == OK);
    }

    private Optional<HttpResponse<byte[]>> send(String url) throws InterruptedException {
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build();
            return Optional.of(http.send(request, BodyHandlers.ofByteArray()));
        } catch (IOException notYet) {
            return Optional.empty();
        }
    }
}
