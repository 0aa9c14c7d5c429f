package dev.ashlar.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.ashlar.client.http.JsonValue;

/**
 * A store of one shard that keeps keys, takes single writes and batches, and applies a write once for its idempotency
 * key. Batches fail as planned.
 */
final class KeysStore implements AutoCloseable {
    /** What becomes of a batch. */
    enum Fate {
        /** The connection ends, and nothing was applied. */
        LOST,
        /** All was applied, and the connection ends without an answer. */
        APPLIED_AND_LOST,
        /** Half was applied, and the connection ends without an answer. */
        HALF_APPLIED_AND_LOST,
        /** Half was applied, for the others there was no leader. */
        HALF_LEADERLESS,
        TOO_MANY_REQUESTS,
        NOT_VALID,
        UNKNOWN_ROUTE
    }

    private static final String CLUSTER = """
            {"stores":[{"name":"store-0","http_address":"%s"}],
             "shards":[{"shard":0,"leader_replica":1,"replicas":[{"store":"store-0.aa","replica":1}]}]}""";

    /** Value, revision. */
    record Held(String value, long revision) {}

    private record Answer(int status, Map<String, Object> body) {}

    final AtomicInteger singles = new AtomicInteger();
    final AtomicInteger batches = new AtomicInteger();
    final AtomicInteger applied = new AtomicInteger();
    final Queue<Fate> fates = new ConcurrentLinkedQueue<>();
    private final Map<String, Held> keys = new ConcurrentHashMap<>();
    private final Map<String, Answer> answered = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;
    private long revision;

    KeysStore() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    Optional<Held> held(String key) {
        return Optional.ofNullable(keys.get(key));
    }

    private void handle(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/v1/cluster")) {
            send(exchange, 200, CLUSTER.formatted(address()));
        } else if (path.equals("/v1/batch")) {
            batches.incrementAndGet();
            batch(exchange, JsonValue.parse(body).path("items"));
        } else {
            singles.incrementAndGet();
            JsonValue item = single(exchange, path, body);
            Answer answer = apply(item);
            if (item.path("absent").asBoolean()) {
                answer.body.replace("code", "exists");
            }
            exchange.getResponseHeaders().set("ETag", "\"" + answer.body.get("revision") + "\"");
            exchange.getResponseHeaders().set("Ashlar-Revision", "" + answer.body.get("revision"));
            send(exchange, answer.status, JsonValue.line(answer.body));
        }
    }

    private static JsonValue single(HttpExchange exchange, String path, byte[] body) throws IOException {
        String match = exchange.getRequestHeaders().getFirst("If-Match");
        Map<String, Object> item = JsonValue.object(
                "op",
                exchange.getRequestMethod().equals("PUT") ? "put" : "delete",
                "key",
                path.substring("/v1/kv/".length()),
                "value",
                Base64.getEncoder().encodeToString(body),
                "absent",
                exchange.getRequestHeaders().getFirst("If-None-Match") == null ? null : true,
                "revision",
                match == null ? null : Long.valueOf(match.replace("\"", "")),
                "idempotency_key",
                exchange.getRequestHeaders().getFirst("Idempotency-Key"));
        return JsonValue.parse(JsonValue.line(item).getBytes(StandardCharsets.UTF_8));
    }

    private void batch(HttpExchange exchange, JsonValue items) throws IOException {
        Fate fate = fates.poll();
        List<Object> answers = new ArrayList<>();
        for (JsonValue item : items) {
            boolean second = answers.size() % 2 == 1;
            if (fate == null
                    || fate == Fate.APPLIED_AND_LOST
                    || (second && fate.name().startsWith("HALF"))) {
                Answer answer = apply(item);
                answer.body.put("status", answer.status);
                answers.add(answer.body);
            } else {
                answers.add(JsonValue.object("status", 503, "code", "no_leader", "detail", "planned"));
            }
        }
        switch (fate) {
            case null -> send(exchange, 200, JsonValue.line(JsonValue.object("items", answers)));
            case HALF_LEADERLESS -> send(exchange, 207, JsonValue.line(JsonValue.object("items", answers)));
            case LOST, APPLIED_AND_LOST, HALF_APPLIED_AND_LOST -> exchange.close();
            case TOO_MANY_REQUESTS -> send(exchange, 429, "{\"code\":\"too_many_requests\",\"detail\":\"planned\"}");
            case NOT_VALID -> send(exchange, 400, "{\"code\":\"invalid_argument\",\"detail\":\"planned\"}");
            case UNKNOWN_ROUTE -> send(exchange, 404, "<html>");
        }
    }

    private synchronized Answer apply(JsonValue item) {
        return answered.computeIfAbsent(item.path("idempotency_key").asText(), first -> applyNow(item));
    }

    private Answer applyNow(JsonValue item) {
        String key = item.path("key").asText();
        Held before = keys.get(key);
        boolean refused = item.path("absent").asBoolean()
                ? before != null
                : item.has("revision")
                        && (before == null
                                || before.revision != item.path("revision").asLong());
        if (refused) {
            return new Answer(
                    412,
                    JsonValue.object(
                            "code", "revision_mismatch",
                            "detail", "the key has another revision",
                            "revision", before == null ? null : before.revision));
        }
        if (item.path("op").asText().equals("delete") && before == null) {
            return new Answer(404, JsonValue.object("code", "not_found", "detail", "there is no such key"));
        }
        applied.incrementAndGet();
        revision++;
        Map<String, Object> body = JsonValue.object("key", key, "revision", revision);
        if (item.path("op").asText().equals("delete")) {
            keys.remove(key);
            return new Answer(204, body);
        }
        byte[] value = Base64.getDecoder().decode(item.path("value").asText());
        keys.put(key, new Held(new String(value, StandardCharsets.UTF_8), revision));
        return new Answer(before == null ? 201 : 200, body);
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = status == 204 ? new byte[0] : body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
