package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** Several keyspaces in one cluster, chosen by the host name. */
class KeyspacesTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    @RegisterExtension
    static final SharedCluster ALONE = SharedCluster.ONE_STORE;

    private static final String ALL = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
    private static final int RESOURCE_EXHAUSTED = 8;
    private static final HostClient TEAM = new HostClient("team-a.ashlar.svc");

    @Test
    void eachHostNameHasAnEtcdOfItsOwn() throws Exception {
        EtcdCluster etcd = new EtcdCluster(SHARED.cluster());
        List<ServerProcess> stores = etcd.cluster().stores();
        etcd.put(stores.getFirst(), "key", "of the default keyspace");
        assertThat(TEAM.call(stores.getFirst(), "kv/range", ALL).path("message").asText())
                .contains("no such keyspace", "ashlar keyspace ls");

        assertThat(run(etcd, "create", "team-a", "--quota", "1MiB")).isEqualTo("team-a is ready\n");
        for (ServerProcess store : stores) {
            assertThat(TEAM.call(store, "kv/range", ALL)
                            .path("header")
                            .path("revision")
                            .asLong())
                    .as("%s, at once", store.name())
                    .isEqualTo(1);
        }
        try (Stream<JsonNode> watch = TEAM.stream(
                stores.getLast(), "watch", "{\"create_request\":" + ALL.replace("}", ",\"start_revision\":2}}"))) {
            assertThat(put(stores.getFirst(), "key", "of the team")
                            .path("header")
                            .path("revision")
                            .asLong())
                    .isEqualTo(2);
            JsonNode event = watch.skip(1)
                    .findFirst()
                    .orElseThrow()
                    .path("result")
                    .path("events")
                    .path(0);
            assertThat(event.path("kv").path("value").asText()).isEqualTo(base64("of the team"));
        }
        assertThat(etcd.get(stores.getLast(), "key")).isEqualTo("of the default keyspace");

        assertThat(put(stores.getFirst(), "large", "x".repeat(600_000)).has("header"))
                .isTrue();
        assertThat(put(stores.getLast(), "large", "x".repeat(600_000))
                        .path("message")
                        .asText())
                .isEqualTo("etcdserver: mvcc: database space exceeded");
        assertThat(etcd.put(stores.getFirst(), "large", "x".repeat(600_000))).isPositive();
        assertThat(run(etcd, "ls")).contains("default", "team-a", "1.0 MiB");

        ServerProcess leader = etcd.cluster().leaderOf("any");
        leader.kill();
        ServerProcess other =
                stores.stream().filter(store -> store != leader).findFirst().orElseThrow();
        etcd.cluster().await("the key at the new leader", () -> value(
                        TEAM.call(other, "kv/range", "{\"key\":\"" + base64("key") + "\"}"))
                .equals("of the team"));
        leader.start();
        etcd.cluster().awaitReady(leader);

        assertThat(run(etcd, "delete", "team-a")).isEqualTo("team-a deleted\n");
        for (ServerProcess store : stores) {
            etcd.cluster().await(store.name() + " to refuse the name", () -> TEAM.call(store, "kv/range", ALL)
                    .path("message")
                    .asText()
                    .contains("no such keyspace"));
        }
        run(etcd, "create", "team-a");
        assertThat(TEAM.call(leader, "kv/range", ALL).has("kvs"))
                .as("it is empty")
                .isFalse();
    }

    @Test
    void theRecipeForAFullDatabaseWorksWithoutAPause() {
        EtcdCluster etcd = new EtcdCluster(ALONE.cluster());
        ServerProcess store = etcd.cluster().stores().getFirst();
        run(etcd, "create", "full", "--quota", "1MiB");
        HostClient full = new HostClient("full.ashlar.svc");
        String put = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("status"), base64("x".repeat(100_000)));
        etcd.cluster().await("the quota to be used up", () -> full.call(store, "kv/put", put)
                .path("message")
                .asText()
                .contains("database space exceeded"));
        long revision = full.call(store, "kv/range", ALL).at("/header/revision").asLong();

        List<JsonNode> responses = List.of(
                full.call(store, "kv/compaction", "{\"revision\":" + revision + "}"),
                full.call(store, "maintenance/defragment", "{}"),
                full.call(store, "maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}"),
                full.call(store, "kv/put", put));

        assertThat(responses).noneMatch(response -> response.has("message"));
    }

    @Test
    void aKeyspaceBeyondItsRateIsRefusedAndTheOthersGoOn() {
        EtcdCluster etcd = new EtcdCluster(ALONE.cluster());
        ServerProcess store = etcd.cluster().stores().getFirst();
        run(etcd, "create", "noisy", "--rate", "1");
        run(etcd, "create", "team-a");
        HostClient noisy = new HostClient("noisy.ashlar.svc");
        etcd.cluster().await("the rate to count", () -> noisy.call(store, "kv/range", ALL)
                .path("message")
                .asText()
                .equals("etcdserver: too many requests"));

        int refused = 0;
        for (int i = 0; i < 200; i++) {
            refused += noisy.call(store, "kv/range", ALL).path("code").asInt() == RESOURCE_EXHAUSTED ? 1 : 0;
            assertThat(put(store, "key", "of the team").has("header")).isTrue();
            assertThat(etcd.put(store, "key", "of the default keyspace")).isPositive();
        }

        assertThat(refused).isGreaterThan(100);
        assertThat(run(etcd, "ls")).containsPattern("noisy .* 1/s ").containsPattern("team-a .* 5000/s ");
        run(etcd, "create", "noisy", "--quota", "1MiB");
        assertThat(run(etcd, "ls")).containsPattern("noisy .* 1.0 MiB .* 1/s ");
        run(etcd, "create", "noisy", "--rate", "0");
        etcd.cluster().await("the default rate", () -> noisy.call(store, "kv/range", ALL)
                .has("header"));
    }

    @Test
    @Tag("faults")
    void operatorsSeeWhichKeyspaceIsFull(@TempDir Path declared, @TempDir Path retention) throws Exception {
        Settings settings = (name, environment) -> {
            EtcdCluster.SETTINGS.apply(name, environment);
            if (name.startsWith("store-")) {
                environment.put("ASHLAR_KEYSPACES_DIR", declared.toString());
                environment.put("ASHLAR_RETENTION_DIR", retention.toString());
            }
        };
        LocalCluster cluster = LocalCluster.start("keyspace-full", new ClusterSize(1, 1, 1), settings);
        try (EtcdCluster etcd = new EtcdCluster(cluster, "").finalized()) {
            ServerProcess store = etcd.cluster().stores().getFirst();
            run(etcd, "create", "team-a", "--quota", "1KiB");
            run(etcd, "create", "team-b", "--quota", "1MiB");
            etcd.cluster().await("the first look at the quotas", () -> metrics(store)
                    .contains("\nashlar_keyspace_quota_bytes{keyspace=\"team-a\"} 1024.0\n"));

            assertThat(put(store, "key", "x".repeat(960)).has("header")).isTrue();

            etcd.cluster().await("the event", () -> AshlarCli.run(etcd.cluster(), "events")
                    .output()
                    .contains("keyspace_full"));
            // One slow sync degrades the health for some seconds.
            String status = Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> AshlarCli.run(etcd.cluster(), "status").output(), text -> text.contains("health ok"));
            assertThat(status).containsPattern("keyspaces 3   fullest team-a, 9\\d % of its quota   full team-a\n");
            etcd.cluster().await("the metrics", () -> metrics(store).contains("\nashlar_keyspaces_full 1.0\n"));
            assertThat(metrics(store))
                    .contains(
                            "\nashlar_keyspaces 3.0\n",
                            "\nashlar_keyspace_revision{keyspace=\"team-a\"} 2.0\n",
                            "\nashlar_keyspace_requests_total{keyspace=\"team-a\"} 1.0\n",
                            "\nashlar_keyspace_refused_total{keyspace=\"team-a\"} 0.0\n",
                            "\nashlar_keyspace_watches{keyspace=\"team-a\"} 0.0\n");

            assertThat(status).contains("keyspace team-a has used 9");
            assertThat(AshlarCli.run(cluster, "status", "--check").exit()).isEqualTo(1);
            Files.writeString(declared.resolve("team-a"), "2GB");
            cluster.await(
                    "the unreadable quota",
                    () -> AshlarCli.run(cluster, "status").output().contains("not '2GB'"));
            Files.writeString(declared.resolve("team-a"), "2GiB");
            cluster.await(
                    "the corrected quota",
                    () -> AshlarCli.run(cluster, "status", "--check").exit() == 0);

            assertThatRetentionFreesAFullKeyspace(etcd, retention);
        }
    }

    private static void assertThatRetentionFreesAFullKeyspace(EtcdCluster etcd, Path retention) throws IOException {
        ServerProcess store = etcd.cluster().stores().getFirst();
        HostClient team = new HostClient("team-b.ashlar");
        String large = "{\"key\":\"a2V5\",\"value\":\"" + "eHh4".repeat(33_000) + "\"}";
        Supplier<JsonNode> overwrite = () -> team.call(store, "kv/put", large);
        assertThat(put(store, "key", "newer").has("header")).isTrue();
        for (String kept : List.of("1s", "2rev")) {
            etcd.cluster().await("a full keyspace", () -> Stream.generate(overwrite)
                    .limit(20)
                    .anyMatch(response -> response.toString().contains("space exceeded")));

            Files.writeString(retention.resolve("team-b"), kept);

            etcd.cluster().await("the retention", () -> run(etcd, "ls").contains(" " + kept + " "));
            etcd.cluster().await("a compaction", () -> overwrite.get().has("header"));
        }
        assertThat(run(etcd, "ls")).containsPattern("team-b .* 2rev .* ready");
        assertThat(new HostClient("team-a.ashlar")
                        .call(store, "kv/range", "{\"key\":\"a2V5\",\"revision\":2}")
                        .has("kvs"))
                .as("history of a keyspace without a retention")
                .isTrue();
    }

    private static String metrics(ServerProcess store) {
        URI metrics = URI.create("http://127.0.0.1:" + store.ports().management() + "/q/metrics");
        try (InputStream answer = metrics.toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String run(EtcdCluster etcd, String... words) {
        Ran ran = AshlarCli.run(
                etcd.cluster(),
                Stream.concat(Stream.of("keyspace"), Stream.of(words)).toArray());
        assertThat(ran.exit()).as(ran.output()).isZero();
        return ran.output();
    }

    private static JsonNode put(ServerProcess store, String key, String value) {
        return TEAM.call(store, "kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
    }

    private static String value(JsonNode answer) {
        return new String(Base64.getDecoder()
                .decode(answer.path("kvs").path(0).path("value").asText()));
    }
}
