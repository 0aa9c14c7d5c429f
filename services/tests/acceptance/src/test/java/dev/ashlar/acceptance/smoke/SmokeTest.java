package dev.ashlar.acceptance.smoke;

import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;
import dev.ashlar.acceptance.cluster.Unavailable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The main paths of the product on three stores: both APIs, the command line, a killed leader and a restore. */
class SmokeTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    @Test
    void writesOfBothApisSurviveAKilledLeader() {
        LocalCluster cluster = SHARED.cluster();
        ServerProcess leader = cluster.leaderOf("by-http");
        String put = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("by-etcd"), base64("two"));
        Unavailable.retry("a put", () -> etcd(leader).post("/v3/kv/put", put));
        ashlar("put", "by-http", "one");

        leader.kill();
        ashlar("put", "after", "three");

        assertThat(cluster.runningStores()).hasSize(2).allSatisfy(SmokeTest::servesAllKeys);
        leader.start();
        cluster.awaitReady(leader);
        servesAllKeys(leader);
        cluster.awaitReplicasAgree();
    }

    @Test
    void aRestoreBringsADeletedKeyspaceBack(@TempDir Path directory) {
        String keyspace = SHARED.keyspace();
        String backup = directory.resolve("backup").toString();
        ashlar("-k", keyspace, "put", "key", "saved");
        ashlar("backup", backup);
        ashlar("-k", keyspace, "put", "key", "later");
        ashlar("keyspace", "delete", keyspace);

        ashlar("restore", backup, "--only-keyspace", keyspace);

        assertThat(ashlar("-k", keyspace, "get", "key")).isEqualTo("saved");
    }

    private static void servesAllKeys(ServerProcess store) {
        Http http = new Http(store.ports().url(), "");
        String range = "{\"key\":\"%s\"}".formatted(base64("by-http"));
        Unavailable.retry("reads at " + store.name(), () -> {
            assertThat(etcd(store)
                            .post("/v3/kv/range", range)
                            .at("/kvs/0/value")
                            .asText())
                    .isEqualTo(base64("one"));
            assertThat(http.send("GET", "/v1/kv/by-etcd", "").is(200).body()).isEqualTo("two");
            assertThat(http.send("GET", "/v1/kv/after", "").is(200).body()).isEqualTo("three");
        });
    }

    private static String ashlar(String... arguments) {
        AshlarCli.Ran ran = AshlarCli.run(
                SHARED.cluster(),
                Stream.concat(Stream.of("--timeout", "2m"), Stream.of(arguments))
                        .toArray());
        assertThat(ran.exit()).as(ran.output()).isZero();
        return ran.output();
    }

    private static Http etcd(ServerProcess store) {
        return new Http("http://127.0.0.1:" + store.etcdPort(), "");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
