package dev.ashlar.acceptance.kill;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.Outcome;
import dev.ashlar.acceptance.workload.KeyClient;

/**
 * Client of etcd's JSON gateway whose outcomes join the history of {@code /v1/kv}. While every command changes one key, the
 * revisions of both APIs advance in step, so a revision of the keyspace is an ETag plus a constant. A mistake in either number
 * makes the history fail its check.
 */
final class EtcdKeyClient implements KeyClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final long offset;

    private record Request(String method, Map<String, ?> body) {}

    /** @param offset the revision of the keyspace minus that of the shard */
    EtcdKeyClient(long offset) {
        this.offset = offset;
    }

    @Override
    public Outcome send(String url, String key, Call call, Duration timeout) throws InterruptedException {
        Request request = request(base64(key), call);
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create(url + "/v3/kv/" + request.method()))
                            .POST(BodyPublishers.ofString(JSON.writeValueAsString(request.body())))
                            .timeout(timeout)
                            .build(),
                    BodyHandlers.ofString());
            return switch (response.statusCode()) {
                case 200 -> outcome(call, JSON.readTree(response.body()));
                case 429 -> new Outcome.Failed();
                case 503, 504 ->
                    response.body().contains("nothing was changed") ? new Outcome.Failed() : new Outcome.Unknown();
                default ->
                    throw new IllegalStateException(
                            call + " got status " + response.statusCode() + ": " + response.body());
            };
        } catch (ConnectException | HttpConnectTimeoutException notSent) {
            return new Outcome.Failed();
        } catch (IOException noResponse) {
            return new Outcome.Unknown();
        }
    }

    private Request request(String key, Call call) {
        return switch (call) {
            case Call.Get _ -> new Request("range", Map.of("key", key));
            case Call.Put(long value) -> new Request("put", put(key, value));
            case Call.Delete _ -> new Request("deleterange", Map.of("key", key));
            case Call.Create(long value) -> at(key, 0, Map.of("request_put", put(key, value)));
            case Call.PutAt(long value, long expected) ->
                at(key, expected + offset, Map.of("request_put", put(key, value)));
            case Call.DeleteAt(long expected) ->
                at(key, expected + offset, Map.of("request_delete_range", Map.of("key", key)));
        };
    }

    private static Map<String, ?> put(String key, long value) {
        return Map.of("key", key, "value", base64(Long.toString(value)), "prev_kv", true);
    }

    /** A change on the condition of a revision, which is 0 for a missing key. Otherwise the key is read. */
    private static Request at(String key, long revision, Map<String, ?> change) {
        return new Request(
                "txn",
                Map.of(
                        "compare", List.of(Map.of("key", key, "target", "MOD", "mod_revision", revision)),
                        "success", List.of(change),
                        "failure", List.of(Map.of("request_range", Map.of("key", key)))));
    }

    private Outcome outcome(Call call, JsonNode response) {
        long revision = response.at("/header/revision").asLong() - offset;
        if (response.has("responses") && !response.path("succeeded").asBoolean()) {
            JsonNode current = response.at("/responses/0/response_range/kvs/0");
            return current.isMissingNode() ? new Outcome.Absent() : new Outcome.Mismatch(etag(current));
        }
        return switch (call) {
            case Call.Get _ -> {
                JsonNode kv = response.at("/kvs/0");
                yield kv.isMissingNode() ? new Outcome.Absent() : new Outcome.Found(value(kv), etag(kv));
            }
            case Call.Put _ -> new Outcome.Written(revision, !response.has("prev_kv"));
            case Call.Create _, Call.PutAt _ ->
                new Outcome.Written(
                        revision, !response.at("/responses/0/response_put").has("prev_kv"));
            case Call.Delete _ -> response.has("deleted") ? new Outcome.Deleted(revision) : new Outcome.Absent();
            case Call.DeleteAt _ -> new Outcome.Deleted(revision);
        };
    }

    private long etag(JsonNode kv) {
        return kv.path("mod_revision").asLong() - offset;
    }

    private static long value(JsonNode kv) {
        byte[] bytes = Base64.getDecoder().decode(kv.path("value").asText());
        return Long.parseLong(new String(bytes, StandardCharsets.US_ASCII).strip());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
