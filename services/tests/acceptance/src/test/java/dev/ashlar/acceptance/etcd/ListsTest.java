package dev.ashlar.acceptance.etcd;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A list is one snapshot and omits no key, or it fails. */
class ListsTest {
    private static final String[] LINES = {"Accept", "application/x-ndjson"};

    /** Tests for every kind of keys. Each test has its own prefix. */
    abstract static class Snapshots {
        abstract SharedCluster shared();

        /** The keyspace; empty for {@code /v1/kv}. */
        abstract String keyspace();

        ServerProcess store(int number) {
            List<ServerProcess> stores = shared().cluster().stores();
            return stores.get(number % stores.size());
        }

        String base() {
            return keyspace().isEmpty() ? "/v1" : "/v1/keyspaces/" + keyspace();
        }

        String send(int store, String method, String path, String body, String... headers) {
            return new KeyspaceHttp(store(store), "").send(method, base() + path, body, headers);
        }

        JsonNode ok(int store, String method, String path, String body) {
            String response = send(store, method, path, body);
            assertThat(response).startsWith("20");
            return Http.parse(response.substring(4));
        }

        /** Writes keys that sort between the two balances, and that hold 0 in this many digits. */
        void fill(String prefix, int keys, int digits) {
            for (int first = 0; first < keys; first += 100) {
                String items = IntStream.range(first, Math.min(keys, first + 100))
                        .mapToObj(i -> "{\"op\":\"put\",\"key\":\"%sm%04d\",\"text\":\"%s\"}"
                                .formatted(prefix, i, "0".repeat(digits)))
                        .collect(Collectors.joining(","));
                ok(0, "POST", "/batch", "{\"items\":[" + items + "]}");
            }
        }

        /** Sets two balances with the sum 100, in one transaction and so in one shard. */
        void move(String prefix, int first) {
            ok(0, "POST", "/txn", """
                    {"then":[{"op":"put","key":"%sa{t}","text":"%d"},{"op":"put","key":"%sz{t}","text":"%d"}]}""".formatted(prefix, first, prefix, 100 - first));
        }

        static int balance(JsonNode item) {
            return Integer.parseInt(
                    new String(Base64.getDecoder().decode(item.path("value").asText()), StandardCharsets.UTF_8));
        }

        BufferedReader stream(String query) throws IOException {
            URLConnection connection =
                    URI.create(store(1).ports().url() + base() + query).toURL().openConnection();
            connection.setRequestProperty(LINES[0], LINES[1]);
            return new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aSumStaysAcrossPagesOfDifferentStores(boolean reverse) {
            String prefix = "pages-" + reverse + "/";
            fill(prefix, 150, 1);
            move(prefix, 100);
            List<JsonNode> items = new ArrayList<>();

            String cursor = "";
            for (int store = 0; cursor != null; store++) {
                JsonNode page = ok(
                        store,
                        "GET",
                        "/kv?limit=40&prefix=" + prefix + "&reverse=" + reverse + "&cursor=" + cursor,
                        "");
                assertThat(page.path("snapshot").asBoolean()).isTrue();
                page.path("items").forEach(items::add);
                cursor = page.path("cursor").textValue();
                move(prefix, store);
                ok(0, "PUT", "/kv/" + prefix + "m0075-" + store, "7");
                send(0, "DELETE", "/kv/" + prefix + "m007" + store, "");
            }

            assertThat(items).hasSize(152);
            assertThat(items.stream().mapToInt(Snapshots::balance).sum()).isEqualTo(100);
        }

        /** The stream has more than a connection buffers, so its last page is read after the transaction. */
        @Test
        void aSumStaysAcrossAStream() throws IOException {
            fill("stream/", 1_600, 10_000);
            for (boolean reverse : List.of(false, true)) {
                move("stream/", 100);
                try (BufferedReader lines = stream("/kv?prefix=stream/&reverse=" + reverse)) {
                    int first = balance(Http.parse(lines.readLine()));
                    move("stream/", 0);

                    assertThat(first
                                    + lines.lines()
                                            .map(Http::parse)
                                            .mapToInt(Snapshots::balance)
                                            .sum())
                            .isEqualTo(100);
                }
            }
        }

        @Test
        void aListThatIsNoSnapshotSeesThatItsOtherKeysAreGone() {
            fill("gone/", 3, 1);
            String list = "/kv?prefix=gone/&limit=1&cursor=";
            String pinned = ok(0, "GET", list, "").path("cursor").asText();
            String released =
                    ok(0, "GET", list + "&snapshot=false", "").path("cursor").asText();

            ok(0, "DELETE", "/kv?prefix=gone/", "");

            assertThat(released).startsWith("AQ");
            assertThat(ok(1, "GET", list + pinned, "").findValuesAsText("key")).containsExactly("gone/m0001");
            for (String rest : List.of(released, pinned + "&snapshot=false")) {
                assertThat(ok(2, "GET", list + rest, "")).hasToString("{\"items\":[],\"cursor\":null}");
            }
        }

        @Test
        void pagesInReverseEndAtTheLowerBound() {
            fill("down/", 10, 1);
            String list = "/kv?prefix=down/&from=down/m0007&reverse=true&limit=2&cursor=";

            JsonNode first = ok(0, "GET", list, "");
            fill("down/", 12, 1);
            JsonNode last = ok(1, "GET", list + first.path("cursor").asText(), "");

            assertThat(first.findValuesAsText("key")).containsExactly("down/m0009", "down/m0008");
            assertThat(last.findValuesAsText("key")).containsExactly("down/m0007");
            assertThat(last.path("cursor").isNull()).isTrue();
        }
    }

    /** Further tests for the keys that etcd's API reaches. */
    abstract static class SharedWithEtcd extends Snapshots {
        private String name() {
            return keyspace().isEmpty() ? "default" : keyspace();
        }

        private JsonNode etcdPut(byte[] key, int bytes, String more) {
            Base64.Encoder base64 = Base64.getEncoder();
            String put = "{\"key\":\"%s\",\"value\":\"%s\"%s}"
                    .formatted(base64.encodeToString(key), base64.encodeToString(new byte[bytes]), more);
            return new HostClient(name()).call(store(0), "kv/put", put);
        }

        private JsonNode etcdPut(String key, int bytes, String more) {
            return etcdPut(key.getBytes(StandardCharsets.ISO_8859_1), bytes, more);
        }

        private void compact() {
            String revision = etcdPut("compacted", 1, "").at("/header/revision").asText();
            new HostClient(name()).call(store(0), "kv/compaction", "{\"revision\":" + revision + "}");
        }

        private String ashlar(int exit, Object... arguments) {
            List<Object> line = new ArrayList<>(List.of("-k", name()));
            line.addAll(List.of(arguments));
            return AshlarCli.run(shared().cluster(), line.toArray()).ends(exit);
        }

        /** A follower takes a page from the leader if one of its keys expires. */
        @Test
        void everyStoreHasALargeValueOfTheSnapshotUntilACompaction() {
            String lease = new HostClient(name())
                    .call(store(0), "lease/grant", "{\"TTL\":600}")
                    .path("ID")
                    .asText();
            etcdPut("large/a", 1, "");
            etcdPut("large/b", 1_500_000, ",\"lease\":\"" + lease + "\"");
            String list = "/kv?prefix=large/&limit=1&cursor=";
            String next = list + ok(0, "GET", list, "").path("cursor").asText();
            etcdPut("large/b", 3, "");

            for (int store = 0; store < 3; store++) {
                assertThat(ok(store, "GET", next, "")
                                .at("/items/0/value")
                                .asText()
                                .length())
                        .isEqualTo(2_000_000);
            }
            compact();
            for (int store = 0; store < 3; store++) {
                assertThat(send(store, "GET", next, "")).startsWith("410").contains("compacted");
                assertThat(send(store, "GET", next + "&snapshot=false", "")).contains("\"value\":\"AAAA\"");
            }
        }

        @Test
        void aCompactionEndsAStreamWithAnErrorLineAndWithoutItsLastChunk() throws IOException {
            fill("cut/", 1_600, 10_000);
            try (BufferedReader lines = stream("/kv?prefix=cut/")) {
                List<String> read = new ArrayList<>(List.of(lines.readLine()));

                compact();

                assertThatThrownBy(() -> lines.lines().forEach(read::add)).hasCauseInstanceOf(IOException.class);
                assertThat(read.getLast()).contains("\"code\":\"compacted\"");
            }
        }

        @Test
        void aNameThatIsNotUtf8FailsAStreamUnlessItIsSkipped() {
            fill("binary/", 1, 1);
            etcdPut("binary/\377", 1, "");

            assertThat(send(0, "GET", "/kv?prefix=binary/", "")).contains("\"omitted\":true");
            assertThat(send(0, "GET", "/kv?prefix=binary/", "", LINES))
                    .startsWith("409")
                    .contains("skip=true");
            assertThat(send(0, "GET", "/kv?prefix=binary/&skip=true", "", LINES))
                    .startsWith("200")
                    .contains("m0000");
        }

        @Test
        void theCommandLineSeesALargeValue(@TempDir Path folder) throws IOException {
            ok(0, "PUT", "/kv/app/small", "1");
            etcdPut("app/large", 1_200_000, "");
            Files.writeString(folder.resolve("small"), "1");

            assertThat(ashlar(0, "ls", "app/")).contains("app/large");
            assertThat(ashlar(0, "ls", "app/", "--count").strip()).isEqualTo("2");
            assertThat(ashlar(3, "export", "app/")).contains("app/large has 1200000 bytes", "--skip");
            assertThat(ashlar(0, "export", "app/", "--skip")).contains("app/small", "left out 1 value above 1 MiB");
            assertThat(ashlar(1, "diff", folder, "app/", "--prefix", "app/")).contains("app/large");
            assertThat(ashlar(0, "import", folder, "--prefix", "app/", "--prune"))
                    .contains("deleted 1");
        }
    }

    @Nested
    class InDefault extends SharedWithEtcd {
        @RegisterExtension
        static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

        @Override
        SharedCluster shared() {
            return SHARED;
        }

        @Override
        String keyspace() {
            return "";
        }
    }

    @Nested
    class InAKeyspace extends SharedWithEtcd {
        @RegisterExtension
        static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

        private final String keyspace = SHARED.keyspace();

        @Override
        SharedCluster shared() {
            return SHARED;
        }

        @Override
        String keyspace() {
            return keyspace;
        }

        @Test
        void theCursorOfADeletedKeyspaceIsGone() {
            fill("", 2, 1);
            String cursor = ok(0, "GET", "/kv?limit=1", "").path("cursor").asText();

            assertThat(send(0, "DELETE", "", "")).startsWith("204");
            ok(0, "PUT", "", "");
            fill("", 9, 1);

            assertThat(send(0, "GET", "/kv?cursor=" + cursor, "")).startsWith("410");
        }
    }

    @Nested
    class InSeveralShards extends Snapshots {
        @RegisterExtension
        static final SharedCluster SHARED = SharedCluster.ONE_STORE;

        @Override
        SharedCluster shared() {
            return SHARED;
        }

        @Override
        String keyspace() {
            return "";
        }

        /** With three shards, one request counts ten pages. */
        @Test
        void aLongCountContinuesAtItsCursorInTheSameSnapshot() {
            String lines = IntStream.range(0, 100_005)
                    .mapToObj(i -> "{\"op\":\"put\",\"key\":\"n/" + i + "\",\"text\":\"\"}\n")
                    .collect(Collectors.joining());
            assertThat(send(0, "POST", "/batch", lines, "Content-Type", LINES[1])
                            .contains("\"code\""))
                    .isFalse();

            JsonNode first = ok(0, "GET", "/kv?prefix=n/&count=true", "");
            ok(0, "PUT", "/kv/n/later", "");
            JsonNode last = ok(
                    0,
                    "GET",
                    "/kv?prefix=n/&count=true&cursor=" + first.path("cursor").asText(),
                    "");

            assertThat(first.path("count").asLong()).isEqualTo(100_000);
            assertThat(last).hasToString("{\"items\":[],\"count\":5,\"cursor\":null,\"snapshot\":true}");
        }
    }
}
