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

/** Asks processes of this machine how they are; each question takes at most a second, and no answer is an answer. */
final class Probe {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int OK = 200;
    private static final int UNAUTHENTICATED = 401;
    private static final int CONFLICT = 409;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    /** Whether a process says that it is ready. */
    boolean ready(Ports ports) throws InterruptedException {
        return get(ports.readyUrl()).isPresent();
    }

    /**
     * Shards that have a leader, as the first store that answers sees it; -1 when none answers. A cluster that asks for
     * tokens does not say, so all of them are taken to have one: a store is ready only when it serves.
     */
    int shardsWithLeader(List<String> storeUrls, int shards) throws InterruptedException {
        for (String url : storeUrls) {
            Optional<HttpResponse<byte[]>> answer = send(url + "/v1/cluster");
            if (answer.filter(r -> r.statusCode() == UNAUTHENTICATED).isPresent()) {
                return shards;
            }
            if (answer.filter(r -> r.statusCode() == OK).isPresent()) {
                try {
                    ClusterView view =
                            ClusterJson.view(JsonValue.parse(answer.get().body()));
                    return view.shards() == null
                            ? 0
                            : (int) view.shards().stream()
                                    .filter(shard -> shard.leaderReplica() != 0)
                                    .count();
                } catch (IOException notYet) {
                    // Ask the next one.
                }
            }
        }
        return -1;
    }

    /**
     * Whether a ready store has these keyspaces; false while it cannot tell. With tokens it does not say, and its readiness must
     * suffice.
     *
     * @throws CliException when the store will not get a keyspace, as for a reserved name or data of an older format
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
