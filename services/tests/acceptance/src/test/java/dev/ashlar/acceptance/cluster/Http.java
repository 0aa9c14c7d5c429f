package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.acceptance.workload.Stores;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Plain HTTP client of one store or coordinator. It never retries, and never picks another process.
 *
 * @param token bearer token; empty for none
 */
public record Http(String url, String token) {
    public static final ObjectMapper JSON = new ObjectMapper();

    private static final Set<Integer> UNAVAILABLE = Set.of(429, 503, 504);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    /** @param request what was asked, for messages */
    public record Response(String request, int status, String body) {
        /** This response, after a check of its status. Throws {@link Unavailable} if the request was not served. */
        public Response is(int expected) {
            if (status != expected && UNAVAILABLE.contains(status)) {
                throw new Unavailable(request + ": " + status + " " + body);
            }
            assertThat(status).as("%s: %s", request, body).isEqualTo(expected);
            return this;
        }

        public JsonNode json() {
            return parse(body);
        }
    }

    /** Sends a request. {@code headers} are names and values in turn. */
    public Response send(String method, String path, String body, String... headers) {
        HttpResponse<String> response = send(method, path, body, BodyHandlers.ofString(), headers);
        return new Response(method + " " + url + path, response.statusCode(), response.body());
    }

    /** The JSON of a GET that succeeds. */
    public JsonNode get(String path) {
        return send("GET", path, "").is(200).json();
    }

    /** The JSON of a POST that succeeds. */
    public JsonNode post(String path, String body, String... headers) {
        return send("POST", path, body, headers).is(200).json();
    }

    /** The lines of an endless response. The caller closes the stream. */
    public Stream<String> lines(String path, String... headers) {
        return stream("GET", path, "", headers);
    }

    /** The same for a POST. */
    public Stream<String> postLines(String path, String body, String... headers) {
        return stream("POST", path, body, headers);
    }

    private Stream<String> stream(String method, String path, String body, String... headers) {
        HttpResponse<Stream<String>> response = send(method, path, body, BodyHandlers.ofLines(), headers);
        if (response.statusCode() != 200) {
            response.body().close();
        }
        new Response(method + " " + url + path, response.statusCode(), "").is(200);
        return response.body();
    }

    /** The response to a GET that succeeds, with its headers and a binary body. */
    public HttpResponse<byte[]> bytes(String path) {
        HttpResponse<byte[]> response = send("GET", path, "", BodyHandlers.ofByteArray());
        new Response("GET " + url + path, response.statusCode(), "").is(200);
        return response;
    }

    public static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new AssertionError("not JSON: " + text, e);
        }
    }

    private <T> HttpResponse<T> send(String method, String path, String body, BodyHandler<T> as, String... headers) {
        HttpRequest.Builder request = Stores.request(url + path, token)
                .timeout(TIMEOUT)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return CLIENT.send(request.build(), as);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + url + path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
