package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.KeyspaceHttp.Event;
import dev.ashlar.acceptance.etcd.KeyspaceHttp.Watch;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests of the HTTP API in named keyspaces, for a shared cluster with one shard and etcd's port. Each has its own keyspace. */
abstract class KeyspaceOverHttp {
    private static final String ALL = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    abstract LocalCluster cluster();

    private ServerProcess any() {
        return cluster().stores().getFirst();
    }

    /** Creates a keyspace, and returns a client of it for each store. */
    private List<KeyspaceHttp> create(String name, String limits) {
        assertThat(new KeyspaceHttp(any(), name).send("PUT", limits, "")).startsWith("200");
        return cluster().stores().stream()
                .map(store -> new KeyspaceHttp(store, name))
                .toList();
    }

    private static String puts(int count, String value) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"many/%03d\",\"text\":\"%s\"}".formatted(i, value))
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Test
    void everyStoreServesTheKeysThatEtcdsApiHas() {
        HostClient etcd = new HostClient("served");
        for (KeyspaceHttp http : create("served", "")) {
            assertThat(http.send("PUT", "/kv/served/a", "1", "Content-Type", "text/plain"))
                    .startsWith("201");
            JsonNode stored = etcd.call(any(), "kv/range", ALL).at("/kvs/0");
            assertThat(stored.path("value").asText()).isEqualTo(base64("1"));
            assertThat(http.send("GET", "/kv", "")).contains("served/a", "text/plain");
            assertThat(http.send("PUT", "/kv/served/a", "2", "If-Match", "\"1\""))
                    .startsWith("412");
            assertThat(http.send(
                            "PUT",
                            "/kv/served/a",
                            "2",
                            "If-Match",
                            "\"" + stored.path("mod_revision").asLong() + "\""))
                    .startsWith("200");
            etcd.call(any(), "kv/put", "{\"key\":\"" + base64("served/b") + "\",\"value\":\"" + base64("3") + "\"}");
            assertThat(http.send("GET", "/kv/served/b", "")).isEqualTo("200 3");
            assertThat(http.send("POST", "/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"served/b\"}]}"))
                    .contains(base64("3"));
            assertThat(http.send(
                            "POST",
                            "/batch",
                            "{\"op\":\"delete\",\"key\":\"served/b\"}\n",
                            "Content-Type",
                            "application/x-ndjson"))
                    .contains("\"status\":204");
            assertThat(new KeyspaceHttp(http.store(), "").send("GET", "/v1/kv?prefix=served/", ""))
                    .contains("\"items\":[]");
            assertThat(http.send(
                            "DELETE",
                            "/kv?prefix=served/",
                            "",
                            "Idempotency-Key",
                            http.store().name()))
                    .contains("\"deleted\":1");
            assertThat(http.send("GET", "/kv/served/a", "")).startsWith("404");
        }
    }

    private static String grant(KeyspaceHttp http, String ttl) {
        String response = http.send("POST", "/leases", "{\"ttl\":\"" + ttl + "\"}");
        assertThat(response).startsWith("201");
        return response.replaceFirst("(?s).*\"id\":\"(\\w{16})\".*", "$1");
    }

    @Test
    void eachApiRenewsAndRevokesTheLeasesOfTheOther() {
        HostClient etcd = new HostClient("leased");
        for (KeyspaceHttp http : create("leased", "")) {
            String lease = grant(http, "10m");
            String byNumber = "{\"ID\":" + Long.parseLong(lease, 16) + "}";
            etcd.call(any(), "lease/grant", "{\"ID\":255,\"TTL\":600}");
            assertThat(http.send("PUT", "/kv/a?lease=" + lease, "1")).startsWith("201");
            assertThat(http.send("PUT", "/kv/b%22?lease=ff", "2")).startsWith("201");
            etcd.call(any(), "kv/put", "{\"key\":\"/w==\",\"lease\":255}");

            assertThat(etcd.call(any(), "lease/keepalive", byNumber)
                            .at("/result/TTL")
                            .asLong())
                    .isEqualTo(600);
            assertThat(http.send("POST", "/leases/ff/renew", ""))
                    .isEqualTo("200 {\"id\":\"00000000000000ff\",\"ttl_ms\":600000}\n");
            assertThat(http.send("GET", "/leases/ff?keys", "")).contains("\"keys\":[\"b\\\"\"],\"more\":true");
            assertThat(http.header("/kv/a", "Ashlar-Lease")).isEqualTo(lease);

            etcd.call(any(), "lease/revoke", byNumber);
            assertThat(http.send("DELETE", "/leases/ff", "")).startsWith("204");

            assertThat(etcd.call(any(), "kv/range", ALL).has("kvs")).isFalse();
            assertThat(http.send("POST", "/leases/" + lease + "/renew", "")).contains("lease_not_found");
        }
    }

    @Test
    void aLeasedPutHasTheConditionsOfAnyPut() {
        KeyspaceHttp http = create("elected", "").getLast();
        String key = "/kv/leader?lease=" + grant(http, "10m");

        assertThat(http.send("PUT", key, "a", "If-Match", "*"))
                .startsWith("412")
                .contains("no such key");
        assertThat(http.send("PUT", key, "a", "If-None-Match", "*"))
                .startsWith("201")
                .contains("\"revision\":2");
        assertThat(http.send("PUT", key, "b", "If-None-Match", "*")).contains("\"code\":\"exists\"", "revision 2");
        assertThat(http.send("PUT", key, "b", "If-Match", "\"9\"")).contains("revision_mismatch");
        assertThat(http.send("PUT", key, "b", "If-Match", "*")).startsWith("200");
        assertThat(http.send("PUT", key, "c", "If-Match", "\"3\", \"9\"")).startsWith("200");
        assertThat(http.send("PUT", key, "d", "Idempotency-Key", "1")).startsWith("400");

        assertThat(http.send("GET", "/kv/leader", "")).isEqualTo("200 c");
        assertThat(key).endsWith(http.header("/kv/leader", "Ashlar-Lease"));
    }

    @Test
    void leasesCountForTheQuotaAndRenewalsNotForTheRate() {
        create("renewed", "?quota_bytes=1000");
        KeyspaceHttp http = new KeyspaceHttp(cluster().leaderOf("any"), "renewed");
        String lease = grant(http, "10m");
        assertThat(http.send("PUT", "/kv/a?lease=" + lease, "x".repeat(1_000))).startsWith("507");

        create("renewed", "?quota_bytes=0&requests_per_s=1");
        cluster().await("the rate to refuse a grant", () -> http.send("POST", "/leases", "{}")
                .startsWith("429"));

        for (int i = 0; i < 10; i++) {
            assertThat(http.send("POST", "/leases/" + lease + "/renew", "")).startsWith("200");
        }
    }

    @Test
    void defaultIsTheKeyTable() {
        KeyspaceHttp named = new KeyspaceHttp(any(), "default");

        assertThat(named.send("PUT", "/kv/alias?ttl=1h", "1")).startsWith("201");

        assertThat(new KeyspaceHttp(any(), "").send("GET", "/v1/kv/alias", "")).isEqualTo("200 1");
        assertThat(List.of(named.send("POST", "/leases", "{}"), named.send("PUT", "/kv/alias?lease=1", "2")))
                .allMatch(response -> response.startsWith("400") && response.contains("ttl and /v1/locks"));
        assertThat(named.send("GET", "/history?key=alias", "")).contains(base64("1"));
    }

    @Test
    void aWatchResumesAtEveryStoreWithinARevisionLargerThanAPage() {
        List<KeyspaceHttp> stores = create("watched", "");
        List<Event> all;
        try (Watch watch = stores.getLast().watch("?prefix=many/")) {
            assertThat(watch.next(1).getFirst().text()).startsWith("open").contains("\"marks_complete\":true");
            stores.getFirst().send("PUT", "/kv/other", "");
            assertThat(stores.getFirst().send("POST", "/txn", "{\"then\":" + puts(128, "x".repeat(8_100)) + "}"))
                    .startsWith("200");
            stores.getFirst().send("DELETE", "/kv/many/000", "");
            all = watch.next(129);
        }
        assertThat(all.getFirst().text())
                .startsWith("put {\"key\":\"many/000\",\"revision\":3,\"shard\":0,\"created\":true");
        assertThat(all.getLast().text())
                .isEqualTo("delete {\"key\":\"many/000\",\"revision\":4,\"shard\":0,\"complete\":true}");
        assertThat(complete(all)).containsExactly(127, 128);
        assertThat(all).extracting(Event::text).doesNotHaveDuplicates();

        for (KeyspaceHttp http : stores) {
            for (int last : List.of(0, 126, 127)) {
                try (Watch watch =
                        http.watch("?prefix=many/&from=" + all.get(last).cursor())) {
                    assertThat(watch.next(129 - last).subList(1, 129 - last)).isEqualTo(all.subList(last + 1, 129));
                }
            }
        }
        for (KeyspaceHttp http : stores) {
            // The last of these keys is in an earlier page than the end of its revision.
            try (Watch watch =
                    http.watch("?prefix=many/00&from=" + all.getFirst().cursor())) {
                assertThat(complete(watch.next(11))).containsExactly(9, 10);
            }
        }
        String from = "/watch?from=" + all.getFirst().cursor();
        assertThat(new KeyspaceHttp(any(), "default").send("GET", from, "")).startsWith("410");
        new HostClient("watched").call(any(), "kv/compaction", "{\"revision\":4}");
        assertThat(stores)
                .allSatisfy(http -> assertThat(http.send("GET", from, "")).startsWith("410"));
    }

    /** Positions of the events that end a transaction. */
    private static List<Integer> complete(List<Event> events) {
        return IntStream.range(0, events.size())
                .filter(i -> events.get(i).text().contains("\"complete\":true"))
                .boxed()
                .toList();
    }

    @Test
    void theLastDeliveredEventOfATransactionIsComplete() {
        create("marked", "");
        for (String keyspace : List.of("marked", "default")) {
            for (ServerProcess store : cluster().stores()) {
                KeyspaceHttp http = new KeyspaceHttp(store, keyspace);
                String prefix = "marked/" + store.name() + "/";
                try (Watch below = http.watch("?prefix=" + prefix + "00");
                        Watch one = http.watch("?key=" + prefix + "003")) {
                    http.send("POST", "/txn", "{\"then\":" + puts(12, "").replace("many/", prefix) + "}");

                    assertThat(complete(below.next(11))).containsExactly(10);
                    assertThat(complete(one.next(2))).containsExactly(1);
                }
            }
        }
    }

    @Test
    void aWaitingReadEndsWithAWriteOfEtcdsApi() {
        List<KeyspaceHttp> stores = create("awaited", "");
        List<CompletableFuture<String>> reads = stores.stream()
                .map(http -> http.begin("GET", "/kv/a?wait=2m", ""))
                .toList();
        for (KeyspaceHttp http : stores) {
            cluster()
                    .await(
                            "the read to wait",
                            () -> cluster()
                                            .metric(
                                                    List.of(http.store()),
                                                    "ashlar_keyspace_watches{keyspace=\"awaited\"}")
                                    == 1);
        }

        new HostClient("awaited").call(any(), "kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");

        assertThat(reads)
                .allSatisfy(read ->
                        assertThat(read).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("200 1"));
    }

    @Test
    void loginsOfEtcdsUsersShutTheHttpApiOut() {
        List<KeyspaceHttp> stores = create("guarded", "");
        HostClient etcd = new HostClient("guarded");
        KeyspaceHttp leader = new KeyspaceHttp(cluster().leaderOf("any"), "guarded");
        leader.send("PUT", "/kv/a", "secret");
        etcd.call(any(), "auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
        etcd.call(any(), "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");

        try (Watch watch = leader.watch("")) {
            etcd.call(any(), "auth/enable", "{}");
            assertThat(watch.next(2).getLast().text()).startsWith("refused {\"code\":\"forbidden\"");
        }

        for (KeyspaceHttp http : stores) {
            assertThat(List.of(
                            http.send("GET", "/kv/a", ""),
                            http.send("GET", "/kv/a?wait=1m", ""),
                            http.send("GET", "/kv", ""),
                            http.send("GET", "/watch", ""),
                            http.send("PUT", "/kv/a", ""),
                            http.send("POST", "/leases", "{}"),
                            http.send("GET", "/leases/1", ""),
                            http.send("POST", "/leases/1/renew", ""),
                            http.send("DELETE", "/leases/1", ""),
                            http.send("PUT", "/kv/a?lease=1", ""),
                            http.send("POST", "/compact", ""),
                            http.send("DELETE", "/kv?all=true", ""),
                            http.send("POST", "/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"a\"}]}")))
                    .allMatch(response -> response.startsWith("403") && response.contains("login"));
        }
    }

    @Test
    void aChangeOfOneLimitKeepsTheOtherAlsoWhenBothChangeAtOnce() {
        List<KeyspaceHttp> stores = create("resized", "?quota_bytes=1000");

        assertThat(stores.getFirst().send("PUT", "?requests_per_s=500", ""))
                .contains("\"quota_bytes\":1000,\"requests_per_s\":500");
        for (int limit = 2_000; limit < 2_010; limit++) {
            String quota = "?quota_bytes=" + limit;
            CompletableFuture<String> other = CompletableFuture.supplyAsync(
                    () -> stores.getFirst().send("PUT", quota, ""), Thread::startVirtualThread);
            assertThat(stores.getLast().send("PUT", "?requests_per_s=" + limit, ""))
                    .startsWith("200");
            assertThat(other.join()).startsWith("200");

            assertThat(stores.getLast().send("PUT", "", ""))
                    .contains("\"quota_bytes\":" + limit + ",\"requests_per_s\":" + limit);
        }
        assertThat(stores.getFirst().send("PUT", "?quota_bytes=0", ""))
                .contains("\"quota_bytes\":0,\"requests_per_s\":2009");
    }

    @Test
    void theRateCountsRequestsAndEachWriteOfABatch() {
        KeyspaceHttp http = create("limited", "?requests_per_s=1").getFirst();

        cluster().await("the rate to refuse a request", () -> http.send("GET", "/kv", "")
                .startsWith("429"));
        cluster().await("the rate to refuse writes of a batch", () -> http.send(
                        "POST", "/batch", "{\"items\":" + puts(100, "") + "}")
                .contains("\"status\":429,\"key\":\"many/099\""));
    }

    @Test
    void aFullKeyspaceNeedsACompactionAndADeletedOneEndsItsWatches() {
        KeyspaceHttp http = create("ending", "?quota_bytes=100").getLast();
        http.send("PUT", "/kv/a", "x".repeat(60));
        http.send("DELETE", "/kv/a", "");
        assertThat(http.send("PUT", "/kv/a", "x".repeat(60))).startsWith("507");
        assertThat(http.send("POST", "/compact", "")).isEqualTo("200 {\"revision\":3}\n");
        cluster().await("the space to be freed", () -> http.send("PUT", "/kv/a", "x".repeat(60))
                .startsWith("201"));

        try (Watch watch = http.watch("")) {
            assertThat(http.send("DELETE", "", "")).startsWith("204");
            assertThat(watch.next(2).getLast().text()).startsWith("refused").contains("deleted");
        }

        assertThat(http.send("GET", "/kv/a", "")).startsWith("409");
    }

    @Test
    void theCommandLineCopiesKeysIntoAKeyspace(@TempDir Path directory) throws IOException {
        create("imported", "");
        String line = "{\"op\":\"put\",\"key\":\"imported/a\",\"text\":\"1\",\"content_type\":\"text/plain\"}";
        Path file = Files.writeString(directory.resolve("keys.jsonl"), line + "\n");

        assertThat(AshlarCli.run(cluster(), "-k", "imported", "import", file).exit())
                .isZero();

        assertThat(AshlarCli.run(cluster(), "export", "-k", "imported").output())
                .startsWith("{\"export\":\"begin\"}\n" + line);
        assertThat(new KeyspaceHttp(any(), "").send("GET", "/v1/kv/imported/a", ""))
                .startsWith("404");
        Path snapshot = Files.write(
                directory.resolve("snapshot"),
                new HostClient("imported").snapshot(cluster().leaderOf("any")));
        assertThat(AshlarCli.run(cluster(), "-k", "imported", "export", "--from", snapshot)
                        .output())
                .contains(line);
    }
}
