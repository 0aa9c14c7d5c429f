package dev.ashlar.node.job;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Requests of a restore to the stores. Each may arrive twice: it is repeated while the cluster is unavailable. Any thread. */
final class StoreRequests {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int TOO_MANY = 429;

    private final HttpClient http;
    private final String store;
    private final String token;
    private final long waitNanos;

    StoreRequests(HttpClient http, Map<String, String> environment) {
        this.http = http;
        this.store = environment.getOrDefault("ASHLAR_STORE_URL", "http://store:8080");
        this.token = environment.getOrDefault("ASHLAR_TOKEN", "").strip();
        this.waitNanos = TimeUnit.SECONDS.toNanos(Long.parseLong(environment.getOrDefault("ASHLAR_WAIT_S", "300")));
    }

    /** The time for which a request is repeated. */
    long waitNanos() {
        return waitNanos;
    }

    HttpResponse<byte[]> get(String path) throws IOException, InterruptedException {
        return send("GET", path, Map.of(), new byte[0]);
    }

    HttpResponse<byte[]> send(String method, String path, Map<String, String> headers, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(store + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .method(
                        method,
                        body.length == 0 && method.equals("GET")
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        long endNanos = System.nanoTime() + waitNanos;
        while (true) {
            String nobody;
            try {
                HttpResponse<byte[]> response = http.send(request.build(), BodyHandlers.ofByteArray());
                if (response.statusCode() < 500 && response.statusCode() != TOO_MANY) {
                    return response;
                }
                nobody = "answers " + response.statusCode() + " " + text(response);
            } catch (IOException e) {
                nobody = "does not answer: " + e;
            }
            if (System.nanoTime() - endNanos >= 0) {
                throw new IOException(store + " " + nobody);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8).strip();
    }

    /** The URL path of a key. */
    static String key(String key) {
        return "/v1/kv/" + Percent.encode(key, "/");
    }
}
