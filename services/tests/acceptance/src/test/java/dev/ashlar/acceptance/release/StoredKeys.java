package dev.ashlar.acceptance.release;

import java.io.ByteArrayInputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.ashlar.acceptance.cluster.Http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Comparison of what the HTTP API returns with what a release stored. It changes no key while all is as stored, so it can be
 * repeated.
 */
record StoredKeys(Http store, JsonNode expected) {
    /** Checks a cluster that runs on a released data directory. */
    void checkOpened() {
        if (expected.path("restored").asBoolean()) {
            checkRestored();
            return;
        }
        Map<String, JsonNode> found = list("/v1");
        Expect.each("key", found, Expect.by("key", expected.get("items")));
        checkTimesToLive(found);
        checkLeased(found);
        checkLargeValues();
        checkHistory("/v1");
        if (expected.has("watch")) {
            checkResumedWatch("/v1", expected.get("watch"));
        }
        for (JsonNode lock : expected.has("locks") ? expected.get("locks") : List.of(expected.get("lock"))) {
            checkHeld("/v1", lock);
        }
        checkRepeatedWrites();
    }

    /** Checks a cluster into which a backup was restored: revisions and fencing tokens must not come again. */
    void checkRestored() {
        Map<String, JsonNode> found = list("/v1");
        Map<String, JsonNode> wanted = Expect.by("key", expected.get("items").deepCopy());
        assertThat(found.keySet()).isEqualTo(wanted.keySet());
        wanted.forEach((key, item) -> assertThat(found.get(key).path("revision").asLong())
                .as("revision of %s", key)
                .isGreaterThan(((ObjectNode) item).remove("revision").asLong()));
        Expect.each("key", found, wanted);
        checkTimesToLive(found);
        checkLeased(found);
        checkLargeValues();

        JsonNode lock = expected.get("lock");
        JsonNode next = store.post(path("/v1", lock), "{\"owner\":\"next\",\"ttl\":\"1h\"}");
        assertThat(next.path("fencing_token").asLong())
                .isGreaterThan(lock.get("fencing_token").asLong());
    }

    /** Checks a keyspace, of which {@code expected} is the part. Its revisions are etcd's, so a restore keeps them. */
    void checkKeyspace(String name) {
        String base = "/v1/keyspaces/" + name;
        if (expected.has("items")) {
            Map<String, JsonNode> found = list(base);
            Expect.each(name + ": item", found, Expect.by("key", expected.get("items")));
            checkTimesToLive(found);
        }
        if (expected.has("http_watch")) {
            checkResumedWatch(base, expected.get("http_watch"));
        }
        checkHistory(base);
        expected.path("locks").forEach(lock -> checkHeld(base, lock));
        checkRepeatedTransactions(base);
    }

    /** Leaves out values above 1 MiB, which only data format 5 lists, and which are expected apart from the items. */
    private Map<String, JsonNode> list(String base) {
        List<JsonNode> items = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = store.get(base + "/kv?limit=1000&cursor=" + cursor);
            page.path("items").forEach(items::add);
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        items.removeIf(item -> Base64.getDecoder().decode(item.path("value").asText()).length > 1 << 20);
        return Expect.by("key", items);
    }

    private void checkTimesToLive(Map<String, JsonNode> found) {
        if (!expected.has("ttl_ms")) {
            return;
        }
        JsonNode wanted = expected.get("ttl_ms");
        found.forEach((key, item) -> {
            assertThat(item.has("expires_in_ms")).as("%s has a ttl", key).isEqualTo(wanted.has(key));
            // The time of a shard may go back to its last log entry, so a little more may be left.
            assertThat(item.path("expires_in_ms").asLong())
                    .as("ttl of %s", key)
                    .isCloseTo(wanted.path(key).asLong(), within(Expect.RUNNING_MS_MAX));
        });
    }

    private void checkLeased(Map<String, JsonNode> found) {
        if (expected.has("leased")) {
            assertThat(found.values().stream()
                            .filter(item -> item.has("lease_expires_in_ms"))
                            .map(item -> item.get("key")))
                    .as("keys with a lease")
                    .containsExactlyInAnyOrderElementsOf(expected.get("leased"));
        }
    }

    /** Values above 1 MiB, which a list leaves out. */
    private void checkLargeValues() {
        for (JsonNode large : expected.path("large")) {
            String key = large.get("key").asText();
            HttpResponse<byte[]> response = store.bytes("/v1/kv/" + key);
            assertThat(new ByteArrayInputStream(response.body()))
                    .as(key)
                    .hasDigest("SHA-256", large.get("sha256").asText());
            long revision =
                    response.headers().firstValueAsLong("Ashlar-Revision").orElseThrow();
            long saved = large.get("revision").asLong();
            if (expected.path("restored").asBoolean()) {
                assertThat(revision).as("revision of %s", key).isGreaterThan(saved);
            } else {
                assertThat(revision).as("revision of %s", key).isEqualTo(saved);
            }
        }
    }

    private void checkHistory(String base) {
        for (Map.Entry<String, JsonNode> key : expected.path("history").properties()) {
            JsonNode found = store.get(base + "/history?key=" + URLEncoder.encode(key.getKey(), UTF_8));
            Expect.fields("history of " + key.getKey(), found.path("items"), key.getValue());
        }
    }

    private void checkResumedWatch(String base, JsonNode watch) {
        ArrayNode events = Http.JSON.createArrayNode();
        String path =
                base + "/watch?prefix=" + URLEncoder.encode(watch.get("prefix").asText(), UTF_8);
        try (Stream<String> stream =
                store.lines(path, "Last-Event-ID", watch.get("cursor").asText())) {
            String name = "";
            Iterator<String> lines = stream.iterator();
            while (events.size() < watch.get("events").size() && lines.hasNext()) {
                String line = lines.next();
                if (line.startsWith("event: ")) {
                    name = line.substring("event: ".length());
                } else if (line.startsWith("data: ") && List.of("put", "delete").contains(name)) {
                    events.add(((ObjectNode) Http.parse(line.substring("data: ".length()))).put("event", name));
                }
            }
        }
        Expect.fields("events of the resumed watch", events, watch.get("events"));
    }

    private void checkHeld(String base, JsonNode lock) {
        String path = path(base, lock);
        ObjectNode holder = lock.deepCopy();
        Expect.fields("lock " + lock.get("name"), store.get(path), holder.retain("owner", "fencing_token"));
        store.send("POST", path, "{\"owner\":\"thief\",\"ttl\":\"1s\"}").is(409);
    }

    /** A write with a known {@code Idempotency-Key} gets its first response, and is not applied again. */
    private void checkRepeatedWrites() {
        String key = expected.path("idempotency_key").asText("released-2");
        JsonNode put = store.send("PUT", "/v1/kv/once", "paid", "Content-Type", "text/plain", "Idempotency-Key", key)
                .is(expected.path("once_status").asInt(201))
                .json();
        Expect.fields("revision of a repeated put", put.path("revision"), expected.at("/once/revision"));
        checkRepeatedTransactions("/v1");
    }

    private void checkRepeatedTransactions(String base) {
        for (JsonNode repeat : expected.path("repeats")) {
            String txnKey = repeat.get("idempotency_key").asText();
            JsonNode response = store.post(base + "/txn", repeat.get("txn").toString(), "Idempotency-Key", txnKey);
            Expect.fields("repeated transaction " + txnKey, response, repeat.get("answer"));
        }
    }

    private static String path(String base, JsonNode lock) {
        return base + "/locks/" + URLEncoder.encode(lock.get("name").asText(), UTF_8);
    }
}
