package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

/** HTTP client for the stores of one cluster. */
final class Api {
    private final LocalCluster cluster;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    Api(LocalCluster cluster) {
        this.cluster = cluster;
    }

    Answer get(ServerProcess process, String path, String... headers) {
        return send(process, "GET", path, BodyPublishers.noBody(), headers);
    }

    Answer put(ServerProcess process, String path, String body, String... headers) {
        return send(process, "PUT", path, BodyPublishers.ofString(body), headers);
    }

    Answer send(ServerProcess process, String method, String path, BodyPublisher body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(process.ports().url() + path))
                .timeout(Duration.ofSeconds(20))
                .method(method, body);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        try {
            return new Answer(http.send(request.build(), BodyHandlers.ofByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path + " of " + process.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The beginning of an endless body, up to a given text or as far as the body goes. */
    String beginning(ServerProcess process, String path, String until) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(process.ports().url() + path))
                .timeout(Duration.ofSeconds(20))
                .build();
        StringBuilder seen = new StringBuilder();
        try (InputStream body = http.send(request, BodyHandlers.ofInputStream()).body()) {
            while (seen.indexOf(until) < 0) {
                int c = body.read();
                if (c < 0) {
                    break;
                }
                seen.append((char) c);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(path + " of " + process.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return seen.toString();
    }

    /** The store that leads the shard of a key. */
    ServerProcess leader(String key) {
        return cluster.leaderOf(key);
    }

    /** A store that does not lead the shard of a key. */
    ServerProcess follower(String key) {
        ServerProcess leader = leader(key);
        return cluster.stores().stream()
                .filter(store -> store != leader)
                .findFirst()
                .orElseThrow();
    }
}
