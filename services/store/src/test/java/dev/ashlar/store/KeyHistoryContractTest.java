package dev.ashlar.store;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The history of one store, for {@code /v1/kv} and in keyspaces. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class KeyHistoryContractTest extends Contract {
    private String base(String keyspace) throws Exception {
        if (keyspace.isEmpty()) {
            return "/v1";
        }
        assertThat(send("PUT", "/v1/keyspaces/" + keyspace, null).statusCode()).isEqualTo(200);
        return "/v1/keyspaces/" + keyspace;
    }

    private JsonNode items(String path) throws Exception {
        return json(send("GET", path, null)).path("items");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void theChangesOfAKeyOutliveIt(String keyspace) throws Exception {
        String v1 = base(keyspace);
        long began = System.currentTimeMillis();
        send("PUT", v1 + "/kv/past/%C3%BC", "one", "Content-Type", "text/plain");
        send("PUT", v1 + "/kv/past/%C3%BC", "two");
        send("DELETE", v1 + "/kv/past/%C3%BC", null);

        JsonNode all = json(send("GET", v1 + "/history?key=past/%C3%BC", null));
        JsonNode newest = json(send("GET", v1 + "/history?key=past/%C3%BC&limit=1", null));

        assertThat(all.path("key").asText()).isEqualTo("past/ü");
        assertThat(all.path("items").findValuesAsText("event")).containsExactly("delete", "put", "put");
        assertThat(all.path("items").path(2).path("value").asText()).isEqualTo("b25l");
        assertThat(all.path("items").path(2).path("content_type").asText()).isEqualTo("text/plain");
        assertThat(all.path("items").path(0).path("at_ms").asLong()).isBetween(began - 1_000, began + 60_000);
        assertThat(all.path("since_ms").asLong()).isBetween(1L, began + 60_000);
        assertThat(all.path("more").asBoolean()).isFalse();
        assertThat(newest.path("items")).hasSize(1);
        assertThat(newest.path("more").asBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void deletedKeysAreFoundByThePrefixThatTheyHad(String keyspace) throws Exception {
        String v1 = base(keyspace);
        for (String key : new String[] {"buried/a", "buried/b", "buriedx"}) {
            send("PUT", v1 + "/kv/" + key, "one");
            send("DELETE", v1 + "/kv/" + key, null);
        }
        send("PUT", v1 + "/kv/buried/a", "again");
        Set<String> deleted = new TreeSet<>();
        Set<String> changed = new TreeSet<>();
        int shards = 1;
        for (int shard = 0; shard < shards; shard++) {
            JsonNode part = json(send("GET", v1 + "/history?prefix=buried/&deleted&shard=" + shard, null));
            shards = part.path("shards").asInt();
            part.path("items").forEach(item -> deleted.add(item.path("key").asText()));
            json(send("GET", v1 + "/history?prefix=buried/&shard=" + shard, null))
                    .path("items")
                    .forEach(item -> changed.add(
                            item.path("key").asText() + " " + item.path("event").asText()));
        }
        assertThat(deleted).containsExactly("buried/a", "buried/b");
        assertThat(changed).containsExactly("buried/a delete", "buried/a put", "buried/b delete", "buried/b put");
        assertProblem(send("GET", v1 + "/history?prefix=buried/&shard=" + shards, null), 400, "invalid_argument");
        assertProblem(send("GET", v1 + "/history?key=a&deleted", null), 400, "invalid_argument");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void anUnknownKeyHasNoHistoryAndAWrongQuestionIsRefused(String keyspace) throws Exception {
        String v1 = base(keyspace);
        assertThat(json(send("GET", v1 + "/history?key=past/none", null)).path("items"))
                .isEmpty();
        assertProblem(send("GET", v1 + "/history", null), 400, "invalid_argument");
        assertProblem(send("GET", v1 + "/history?key=a&limit=101", null), 400, "invalid_argument");
        assertProblem(send("GET", v1 + "/history?key=a&prefix=b", null), 400, "invalid_argument");
        assertProblem(send("GET", v1 + "/history?prefix=b&after=b", null), 400, "invalid_argument");
        assertProblem(send("DELETE", v1 + "/history?key=a", null), 405, "method_not_allowed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void aChangeHasTheValueThatItReplaced(String keyspace) throws Exception {
        String v1 = base(keyspace);
        String large = "x".repeat(2_000);
        long first = json(send("PUT", v1 + "/kv/replaced", large, "Content-Type", "text/plain"))
                .path("revision")
                .asLong();
        send("PUT", v1 + "/kv/replaced", "two");

        JsonNode changes = items(v1 + "/history?key=replaced&previous");

        JsonNode previous = changes.path(0).path("previous");
        assertThat(previous.path("value").binaryValue()).asString().isEqualTo(large);
        assertThat(previous.path("content_type").asText()).isEqualTo("text/plain");
        assertThat(previous.path("revision").asLong()).isEqualTo(first);
        assertThat(changes.path(1).has("previous")).isFalse();
        assertThat(items(v1 + "/history?key=replaced&to=" + first).findValuesAsText("revision"))
                .containsExactly(Long.toString(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void pagesContinueWithinARangeDeletion(String keyspace) throws Exception {
        String v1 = base(keyspace);
        for (String key : List.of("a", "b", "c")) {
            send("PUT", v1 + "/kv/%7Bpaged%7D" + key, "one");
        }
        send("DELETE", v1 + "/kv?prefix=%7Bpaged%7D", null);
        String shard = json(send("GET", v1 + "/history?key=%7Bpaged%7Da", null))
                .path("shard")
                .asText();

        List<String> seen = new ArrayList<>();
        String next = "";
        for (int pages = 0; pages < 3; pages++) {
            JsonNode page = json(send("GET", v1 + "/history?prefix=%7Bpaged%7D&limit=2&shard=" + shard + next, null));
            for (JsonNode change : page.path("items")) {
                String last = change.path("key").asText().substring("{paged}".length());
                seen.add(change.path("event").asText() + " " + last);
                next = "&to=" + change.path("revision") + "&after=%7Bpaged%7D" + last;
            }
            assertThat(page.path("more").asBoolean()).isEqualTo(pages < 2);
        }

        assertThat(seen.subList(0, 3)).containsExactlyInAnyOrder("delete a", "delete b", "delete c");
        assertThat(seen.subList(3, 6)).containsExactly("put c", "put b", "put a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void severalCallsRunAtOnce(String keyspace) throws Exception {
        String v1 = base(keyspace);
        HttpRequest request =
                HttpRequest.newBuilder(base.resolve(v1 + "/history?prefix=")).build();

        List<CompletableFuture<HttpResponse<String>>> calls = Stream.generate(
                        () -> CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString()))
                .limit(8)
                .toList();

        assertThat(calls).extracting(call -> call.get().statusCode()).containsOnly(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "past"})
    void anEventHasTheContentTypeOfItsOwnVersion(String keyspace) throws Exception {
        String v1 = base(keyspace);
        String cursor;
        try (EventReader watch = EventReader.open(base.resolve(v1 + "/watch?key=typed"), "")) {
            cursor = watch.next().id();
        }
        send("PUT", v1 + "/kv/typed", "1", "Content-Type", "text/plain");
        send("PUT", v1 + "/kv/typed", "2");
        send("PUT", v1 + "/kv/typed", "3", "Content-Type", "text/csv");

        try (EventReader watch = EventReader.open(base.resolve(v1 + "/watch?key=typed"), cursor)) {
            assertThat(watch.next(4).subList(1, 4))
                    .extracting(event -> new ObjectMapper()
                            .readTree(event.data())
                            .path("content_type")
                            .asText())
                    .containsExactly("text/plain", "application/octet-stream", "text/csv");
        }
    }

    @Test
    void aCompactionEndsTheChangesOfAKeyspaceButNotTheValueThatTheNextOneReplaces() throws Exception {
        String v1 = base("compacted");
        send("PUT", v1 + "/kv/k", "one");
        send("PUT", v1 + "/kv/k", "two");

        assertThat(post(v1 + "/compact", null).statusCode()).isEqualTo(200);
        assertThat(items(v1 + "/history?key=k")).isEmpty();
        send("DELETE", v1 + "/kv/k", null);

        JsonNode changes = items(v1 + "/history?prefix=&previous");
        assertThat(changes.findValuesAsText("event")).containsExactly("delete");
        assertThat(changes.path(0).path("previous").path("value").asText()).isEqualTo("dHdv");
    }

    @Test
    void aPageOfAKeyspaceKeepsToItsBytesAndToWholeTransactionsOfAKey() throws Exception {
        String v1 = base("large");
        post(v1 + "/txn", """
                {"then": [{"op": "put", "key": "k", "text": "1"}, {"op": "delete", "key": "k"}]}""");
        send("PUT", v1 + "/kv/k", "last");
        for (int i = 0; i < 3; i++) {
            send("PUT", v1 + "/kv/large", "x".repeat(1 << 20));
        }

        JsonNode large = json(send("GET", v1 + "/history?key=large", null));

        assertThat(large.path("items")).hasSize(2);
        assertThat(large.path("more").asBoolean()).isTrue();
        assertThat(items(v1 + "/history?key=k&limit=2").findValuesAsText("event"))
                .containsExactly("put");
        assertThat(items(v1 + "/history?key=k").findValuesAsText("event")).containsExactly("put", "delete", "put");
    }
}
