package dev.ashlar.acceptance.etcd;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.client.AshlarClient;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster that an older version has made serves etcd's API when it is finalized, with the keys that it has. */
@Tag("faults")
class EtcdAfterFinalizeTest {
    @TempDir
    private Path directory;

    @Test
    void theKeysOfBeforeAreThere() {
        Path backup = directory.resolve("both.backup");
        try (EtcdCluster etcd = EtcdCluster.startOlder("etcd-after-finalize", 3)) {
            ServerProcess store = etcd.cluster().stores().getFirst();
            for (int i = 0; i < 20; i++) {
                assertThat(cli(etcd, "put", "old/" + i, "value " + i)).isZero();
            }
            assertThat(etcd.call(store, "kv/put", "{\"key\":\"YQ==\"}")
                            .path("message")
                            .asText())
                    .contains("ashlar finalize");
            assertThat(AshlarCli.run(etcd.cluster(), "keyspace", "create", "team-a")
                            .output())
                    .contains("ashlar finalize");

            for (String keyspace : List.of("team-a", "default")) {
                assertThat(new KeyspaceHttp(store, keyspace).send("PUT", "/kv/old/0", "lost"))
                        .startsWith("409")
                        .contains("ashlar finalize");
            }
            assertThat(AshlarCli.run(etcd.cluster(), "migrate", "--abort").output())
                    .contains("needs data format 4", "ashlar finalize");

            etcd.upgrade();
            etcd.finalized();

            for (ServerProcess each : etcd.cluster().stores()) {
                assertThat(etcd.get(each, "old/19"))
                        .as("no answer comes before the keys are joined")
                        .isEqualTo("value 19");
                assertThat(etcd.get(each, "old/0")).isEqualTo("value 0");
            }
            etcd.put(store, "old/0", "by etcd");
            assertThat(AshlarCli.run(etcd.cluster(), "get", "old/0").output()).isEqualTo("by etcd");
            assertThat(cli(etcd, "del", "old/1")).isZero();
            assertThat(etcd.get(store, "old/1")).isEmpty();
            assertThat(cli(etcd, "backup", backup)).isZero();
        }
        try (EtcdCluster older = EtcdCluster.startOlder("etcd-before-finalize", 1)) {
            Ran restore = AshlarCli.run(older.cluster(), "restore", backup);

            assertThat(restore.exit()).as(restore.output()).isEqualTo(3);
            assertThat(restore.output()).contains("Nothing was sent", "ashlar finalize");

            older.upgrade();
            older.finalized();
            older.cluster().await("the restore to be accepted", () -> cli(older, "restore", backup, "--dry-run") == 0);
            assertThat(cli(older, "restore", backup)).isZero();
            assertThat(AshlarCli.run(older.cluster(), "get", "old/0").output()).isEqualTo("by etcd");
        }
    }

    @Test
    void theyAreThereWhileAStoreWithoutThePortLeads() {
        try (EtcdCluster etcd = EtcdCluster.startCanary("etcd-canary")) {
            ServerProcess canary = etcd.cluster().stores().getLast();
            etcd.cluster().await("the first key", () -> cli(etcd, "put", "old", "value") == 0);
            etcd.lead(etcd.cluster().stores().getFirst());
            AtomicReference<JsonNode> first = new AtomicReference<>();

            etcd.cluster().await("an answer", () -> first.updateAndGet(
                            refused -> etcd.call(canary, "kv/range", "{\"key\":\"b2xk\"}"))
                    .has("header"));

            assertThat(first.get().path("count").asInt()).isEqualTo(1);
        }
    }

    /** Data format 3 counts the replaced values of {@code /v1/kv} for the quota, but refuses no put of that API. */
    @Test
    void finalizeIsRefusedUntilTheQuotaOfDefaultHasRoom() {
        try (EtcdCluster etcd = EtcdCluster.startOlder("finalize-quota", 1, 3)) {
            LocalCluster cluster = etcd.finalized().cluster();
            ServerProcess store = cluster.stores().getFirst();
            assertThat(cli(etcd, "keyspace", "create", "default", "--quota", "1MiB"))
                    .isZero();
            try (AshlarClient client = AshlarClient.builder()
                    .endpoints(store.ports().url())
                    .timeout(Duration.ofSeconds(60))
                    .build()) {
                for (int i = 0; i < 15; i++) {
                    client.put("large", new byte[100_000]);
                }
            }
            etcd.upgrade();

            cluster.await(
                    "the store to report the quota",
                    () -> AshlarCli.run(cluster, "finalize", "--check").output().contains("95 % of its quota"));
            for (Ran refused :
                    List.of(AshlarCli.run(cluster, "finalize", "--check"), AshlarCli.run(cluster, "finalize"))) {
                assertThat(refused.exit()).as(refused.output()).isEqualTo(3);
                assertThat(refused.output()).contains("Nothing was changed", "keyspace create default --quota");
            }
            assertThat(cli(etcd, "put", "before", "1")).isZero();

            assertThat(cli(etcd, "keyspace", "create", "default", "--quota", "8MiB"))
                    .isZero();
            cluster.await("finalize", () -> cli(etcd, "finalize") == 0);
            cluster.await("data format 4", () -> cluster.view(store)
                    .filter(view -> view.shards().getFirst().data().format() == 4)
                    .isPresent());
            assertThat(cli(etcd, "put", "after", "1")).isZero();
        }
    }

    private static int cli(EtcdCluster etcd, Object... arguments) {
        return AshlarCli.run(etcd.cluster(), arguments).exit();
    }
}
