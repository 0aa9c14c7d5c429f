package dev.ashlar.acceptance.etcd;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.workload.Stores;

/**
 * Client of the HTTP API of one store. A response is its status, a blank and its body.
 *
 * @param keyspace empty for paths that are given in full
 */
record KeyspaceHttp(ServerProcess store, String keyspace, String token) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    KeyspaceHttp(ServerProcess store, String keyspace) {
        this(store, keyspace, "");
    }

    /** Repeats a request after a 503, which means that nothing was changed: on a busy machine the leader may change. */
    String send(String method, String path, String body, String... headers) {
        return Awaitility.await(method + " " + path)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .until(() -> begin(method, path, body, headers).join(), response -> !response.startsWith("503"));
    }

    CompletableFuture<String> begin(String method, String path, String body, String... headers) {
        return HTTP.sendAsync(request(method, path, body, headers), BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body());
    }

    /** A header that the response to a GET must have. */
    String header(String path, String name) {
        return get(path, BodyHandlers.discarding()).headers().firstValue(name).orElseThrow();
    }

    Watch watch(String query) {
        return new Watch(get("/watch" + query, BodyHandlers.ofLines()).body());
    }

    private <T> HttpResponse<T> get(String path, HttpResponse.BodyHandler<T> body) {
        return Awaitility.await("GET " + path)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .until(() -> HTTP.send(request("GET", path, ""), body), begun -> begun.statusCode() != 503);
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = Stores.request(
                        store.ports().url() + (keyspace.isEmpty() ? "" : "/v1/keyspaces/" + keyspace) + path, token)
                .timeout(LocalCluster.WAIT_MAX)
                .method(method, BodyPublishers.ofString(body));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    /** An event of a watch. {@code text} is its name, a blank and its data. */
    record Event(String cursor, String text) {}

    /** An open stream of events. */
    static final class Watch implements AutoCloseable {
        private final Stream<String> stream;
        private final Iterator<String> lines;

        Watch(Stream<String> stream) {
            this.stream = stream;
            this.lines = stream.iterator();
        }

        /** The next events, without heartbeats. */
        List<Event> next(int count) {
            return CompletableFuture.supplyAsync(() -> read(count), Thread::startVirtualThread)
                    .orTimeout(LocalCluster.WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }

        private List<Event> read(int count) {
            List<Event> events = new ArrayList<>();
            String cursor = "";
            while (events.size() < count) {
                String line = lines.next();
                if (line.startsWith("id: ")) {
                    cursor = line.substring("id: ".length());
                } else if (line.startsWith("event: ")) {
                    events.add(new Event(
                            cursor,
                            line.substring("event: ".length()) + lines.next().substring("data:".length())));
                }
            }
            return events;
        }

        @Override
        public void close() {
            stream.close();
        }
    }
}
