package dev.ashlar.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.client.http.JsonValue;

/** A simulated store with the routes that a restore uses. It keeps keys, and can be unavailable or refuse writes. */
public final class FakeCluster implements AutoCloseable {
    public final Map<String, String> keys = new ConcurrentSkipListMap<>();
    /** Content type and ttl of each key that came in a batch. */
    public final Map<String, String> forms = new ConcurrentHashMap<>();

    public final Set<String> expiring = ConcurrentHashMap.newKeySet();
    public final Set<String> keyspacesInUse = ConcurrentHashMap.newKeySet();
    /** Keyspaces in which a restore of the backup has begun. */
    public final Set<String> keyspacesBegun = ConcurrentHashMap.newKeySet();
    /** Keyspaces in which the restore of another backup has begun. */
    public final Set<String> keyspacesOfAnother = ConcurrentHashMap.newKeySet();
    /** Keyspaces that have data, and remember that the backup was restored there. */
    public final Set<String> keyspacesRestored = ConcurrentHashMap.newKeySet();
    /** Keyspaces whose first request has allowed the store to end their leases. */
    public final Set<String> leasesEnded = ConcurrentHashMap.newKeySet();
    /** Keyspaces that have only leases, which refuse a restore that may not end them. */
    public final Set<String> keyspacesWithLeases = ConcurrentHashMap.newKeySet();
    /** Every request that changes something, as "batch" or "team: key lease revision". */
    public final List<String> writes = new CopyOnWriteArrayList<>();

    /** Number of requests that still get 503. */
    public final AtomicInteger unavailable = new AtomicInteger();
    /** Number of views in which the shards still have data format 3. */
    public final AtomicInteger migrating = new AtomicInteger();

    /** Number of views that still have no shards, as before the store is registered. */
    public final AtomicInteger unregistered = new AtomicInteger();

    /** Keys that get 503 in the next batch. */
    public final Set<String> unavailableOnce = ConcurrentHashMap.newKeySet();

    public volatile boolean everyOtherIsServed;
    public volatile int refusesPutsFrom = Integer.MAX_VALUE;
    public volatile boolean failsToClose;

    /** Whether a shard's history is too long for its revision to be raised. */
    public volatile boolean hasLongHistory;

    /** The rows that have arrived. */
    public final List<EtcdRow> savedRows = new CopyOnWriteArrayList<>();
    /** Number of requests with rows that still get 504. */
    public final AtomicInteger stalledRows = new AtomicInteger();

    /** Requests whose URI contains this text get {@link #refusal}. */
    public volatile String refused = "no request";

    public volatile int refusal;
    /** Number of rows of keys that are still acknowledged and dropped. */
    public final AtomicInteger droppedRows = new AtomicInteger();

    public volatile int shards = 1;
    /** In format 3, only the requests of a restore reach the keys, and the keys cannot be closed. */
    public volatile int format = 4;

    /** Whether a restore has closed the keys. */
    public volatile boolean isClosed;

    /** Those of {@link #writes} that came while the keys were closed. */
    public final List<String> writesWhileClosed = new CopyOnWriteArrayList<>();

    private final Map<String, Integer> keyRows = new ConcurrentHashMap<>();
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger requests = new AtomicInteger();
    private final HttpServer server;

    private record Response(int status, String body) {}

    public FakeCluster() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        byte[] sent = exchange.getRequestBody().readAllBytes();
        boolean served = everyOtherIsServed && requests.incrementAndGet() % 2 == 0;
        int writesBefore = writes.size();
        Response response = !served && unavailable.getAndDecrement() > 0
                ? problem(503, "no_leader", "electing")
                : respond(exchange, sent);
        if (isClosed && writes.size() > writesBefore) {
            writesWhileClosed.add(writes.getLast());
        }
        byte[] body = response.body.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Ashlar-Revision", "1");
        exchange.getResponseHeaders().set("Content-Type", "text/plain");
        exchange.sendResponseHeaders(response.status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Response respond(HttpExchange exchange, byte[] sent) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        boolean passes = query.startsWith("restore=true");
        if (exchange.getRequestURI().toString().contains(refused)) {
            return problem(refusal, "refused", "refused by the test");
        }
        if (format < 4 && !passes && path.startsWith("/v1/kv")) {
            return problem(500, "internal", "closed for the migration");
        }
        if (isClosed && !passes && (path.startsWith("/v1/kv") || path.equals("/v1/batch"))) {
            return problem(503, "restoring", "closed");
        }
        return switch (path) {
            case "/v1/restore" -> setClosed(exchange.getRequestMethod().equals("PUT"));
            case "/v1/kv" -> page(query);
            case "/v1/cluster" ->
                new Response(
                        200,
                        JsonValue.line(Map.of(
                                "shards",
                                Collections.nCopies(
                                        unregistered.getAndDecrement() > 0 ? 0 : shards,
                                        Map.of(
                                                "data",
                                                Map.of("format", migrating.getAndDecrement() > 0 ? 3 : format))))));
            case "/v1/keyspaces" ->
                new Response(
                        200,
                        JsonValue.line(Map.of(
                                "keyspaces",
                                keyspacesBegun.stream()
                                        .map(name -> Map.of("name", name, "state", "restoring"))
                                        .toList())));
            case "/v1/seed" -> new Response(200, "{\"state\":\"formed\"}");
            case "/v1/batch" -> batch(sent);
            case "/v1/revision" -> hasLongHistory ? problem(409, "conflict", "not new") : written("revision");
            default ->
                path.startsWith("/v1/keyspaces/")
                        ? keyspace(path.split("/", -1), query, sent)
                        : key(exchange, path.substring("/v1/kv/".length()), sent);
        };
    }

    private Response setClosed(boolean closes) {
        if (format < 4) {
            return problem(409, "conflict", "a shard does not have data format 4 yet");
        }
        if (closes && failsToClose) {
            return problem(500, "internal", "failed");
        }
        if (!closes && isClosed && keyspacesOfAnother.contains("default")) {
            return problem(409, "conflict", "the keyspace default is being restored");
        }
        isClosed = closes;
        return new Response(200, "{\"revision\":5}");
    }

    /** One key a page, so that a client has to follow the cursor. */
    private Response page(String query) {
        String after = query.contains("cursor=") ? query.substring(query.indexOf("cursor=") + 7) : "";
        String key = keys.keySet().stream()
                .filter(each -> each.compareTo(after) > 0)
                .findFirst()
                .orElse(null);
        List<?> items = key == null
                ? List.of()
                : List.of(JsonValue.object("key", key, "expires_in_ms", expiring.contains(key) ? 1_000 : null));
        return new Response(200, JsonValue.line(JsonValue.object("items", items, "cursor", key)));
    }

    private Response key(HttpExchange exchange, String key, byte[] sent) {
        if (exchange.getRequestMethod().equals("PUT")) {
            writes.add("put");

            return new Response(put(key, sent), "");
        }
        if (expiring.contains(key)) {
            exchange.getResponseHeaders().set("Ashlar-Expires-In-Ms", "1000");
        }
        return keys.containsKey(key) ? new Response(200, keys.get(key)) : problem(404, "not_found", "no such key");
    }

    private Response batch(byte[] request) throws IOException {
        writes.add("batch");
        StringJoiner results = new StringJoiner(",", "{\"items\":[", "]}");
        for (JsonValue item : JsonValue.parse(request).path("items")) {
            String key = item.path("key").asText();
            forms.put(
                    key,
                    item.path("content_type").asText() + " " + item.path("ttl").asText("for ever"));
            int status = unavailableOnce.remove(key)
                    ? 503
                    : item.path("absent").asBoolean() && keys.containsKey(key)
                            ? 412
                            : put(
                                    key,
                                    Base64.getDecoder()
                                            .decode(item.path("value").asText()));
            results.add("{\"status\":" + status + "}");
        }
        return new Response(207, results.toString());
    }

    private int put(String key, byte[] value) {
        if (puts.incrementAndGet() >= refusesPutsFrom) {
            return 413;
        }
        keys.put(key, new String(value, StandardCharsets.UTF_8));
        return 201;
    }

    private Response keyspace(String[] path, String query, byte[] sent) throws IOException {
        String name = path[3];
        if (path.length == 4) {
            writes.add(name + ": create " + query);
            return new Response(200, "{}");
        }
        if (path[4].equals("batch")) {
            return batch(sent);
        }
        if (path[4].equals("kv")) {
            return page("");
        }
        if (query.contains("ttls=true") && format < 5) {
            return problem(409, "conflict", "finish the upgrade with `ashlar finalize`");
        }
        if (query.contains("count=true")) {
            return count(name, sent.length == 0);
        }
        boolean isOfNoBackup = query.contains("backup=none");
        boolean endsLeases = query.contains("end_leases=true");
        if (keyspacesOfAnother.contains(name) || (isOfNoBackup && keyspacesBegun.contains(name))) {
            return problem(
                    409, "conflict", "the keyspace has other data" + (format >= 4 ? ", of an unfinished restore" : ""));
        }
        if (keyspacesInUse.contains(name)
                || (isOfNoBackup && keyspacesRestored.contains(name))
                || (!endsLeases && keyspacesWithLeases.contains(name))) {
            return problem(409, "conflict", "the keyspace has other data");
        }
        if (query.contains("check=true")) {
            return new Response(204, "");
        }
        if (endsLeases) {
            leasesEnded.add(name);
            keyspacesWithLeases.remove(name);
        }
        if (sent.length > 0 && stalledRows.getAndDecrement() > 0) {
            return problem(504, "timeout", "stalled");
        }
        StringJoiner rows = new StringJoiner(" ", name + ": ", "").setEmptyValue(name + ": begin");
        for (ByteBuffer left = ByteBuffer.wrap(sent); left.hasRemaining(); ) {
            byte[] row = new byte[left.getInt()];
            left.get(row);
            savedRows.add(new EtcdRow(row));
            if (new EtcdRow(row).isKey() && droppedRows.getAndDecrement() <= 0) {
                keyRows.merge(name, 1, Integer::sum);
            }
            rows.add(List.of("key", "auth", "lease", "revision").get((row[0] >> 3) - 1));
        }
        if (name.equals("default") && rows.toString().endsWith("revision")) {
            format = Math.max(format, 4);
        }
        return written(rows.toString());
    }

    /** Two pages, so that a client has to follow the cursor. */
    private Response count(String name, boolean isFirst) {
        int all = keyRows.getOrDefault(name, 0) + (name.equals("default") && shards == 1 ? keys.size() : 0);
        return new Response(
                200,
                JsonValue.line(isFirst ? Map.of("keys", all / 2, "last_key", "YQ==") : Map.of("keys", all - all / 2)));
    }

    private Response written(String what) {
        writes.add(what);
        return new Response(204, "");
    }

    private static Response problem(int status, String code, String detail) {
        return new Response(status, JsonValue.line(Map.of("code", code, "detail", detail)));
    }
}
