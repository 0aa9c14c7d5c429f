package dev.ashlar.acceptance.cli;

import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The options of the commands for operators. Those for backups and migrations are tested with their subjects. */
class ClusterCommandsTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private final LocalCluster cluster = SHARED.cluster();
    private final Shell ashlar = Shell.of(cluster);
    private final String coordinator = cluster.coordinators().getFirst().ports().url();

    @Test
    void theLeadershipIsMovedAndTheJournalSaysSo() {
        String leader = cluster.leaderOf("a").name();
        long newest = Http.parse(ashlar.ok("events --limit 1 -o json")
                        .lines()
                        .findFirst()
                        .orElseThrow())
                .path("id")
                .asLong();

        try (Shell.Running events = ashlar.start("events --follow --after " + newest)) {
            assertThat(ashlar.ends(0, "drain " + leader + " --wait 2m --coordinator " + coordinator))
                    .contains("no leadership is left");
            events.awaitOutput("store_draining");
        }
        ashlar.ok("undrain " + leader);
        cluster.await(
                "a transfer back",
                () -> ashlar.start("transfer 0 --to " + leader).exit() == 0);

        cluster.await("the old leader", () -> cluster.leaderOf("a").name().equals(leader));
    }

    @Test
    void theClusterIsShown() {
        String store = cluster.stores().getFirst().name();

        assertThat(ashlar.ok("status --watch --frames 1")).contains("PROCESS", store);
        assertThat(ashlar.ok("completion --names stores")).contains(store);
        assertThat(ashlar.ok("completion --names processes c")).isEqualTo("coordinator-0");
        assertThat(ashlar.ok("completion --names shards")).isEqualTo("0");
    }

    @Test
    void aKeyspaceKeepsTheLimitThatIsNotGiven() {
        ashlar.ok("keyspace create limited --quota 1GiB --rate 500");
        ashlar.ok("keyspace create limited --rate 400");
        ashlar.ok("put a 1 -k limited");

        assertThat(ashlar.ok("keyspace ls")).containsPattern("limited .* 1.0 GiB .* 400/s");
        assertThat(ashlar.ok("keyspace compact limited")).isEqualTo("limited compacted");
    }

    @Test
    void aContextReachesItsCluster(@TempDir Path folder) {
        Shell saved =
                new Shell(Map.of("ASHLAR_CONFIG", folder.resolve("contexts").toString()), "");
        saved.ok("context test -e " + cluster.stores().getFirst().ports().url() + " --coordinator " + coordinator);

        saved.ok("put by-context 1 --context test");

        assertThat(ashlar.ok("get by-context")).isEqualTo("1");
        assertThat(saved.ok("finalize --check --context test")).contains("data format");
        assertThat(saved.ok("context test --remove")).isEqualTo("test forgotten");
    }

    @Test
    void benchRunsWithEachApi() {
        ServerProcess store = cluster.stores().getFirst();
        String bench = "bench --keys 12 --key-bytes 30 --value-bytes 8 --warm-up 0 --seconds 1 --clients 2 ";
        String etcd = " -e http://127.0.0.1:" + store.etcdPort();

        assertThat(ashlar.ends(3, bench + "--workload txn --no-fill --api etcd_grpc" + etcd))
                .contains("× wrong response |", "no txn succeeded (a key of a transaction is missing)");
        assertThat(ashlar.ends(3, bench + "--workload get --no-fill --api etcd_json" + etcd))
                .contains("× wrong response |", "no get succeeded");
        assertRunsWithoutErrors(bench + "--workload put --any --choice zipf", "ashlar", 2);
        assertThat(ashlar.ok("ls bench/ --count")).isEqualTo("12");
        assertRunsWithoutErrors(bench + "--workload mixed,txn,lock --gather", "ashlar", 4);
        assertRunsWithoutErrors(bench + "--workload mixed,txn,lock --api etcd_grpc" + etcd, "etcd-grpc", 4);
        assertRunsWithoutErrors(bench + "--workload load,get --no-fill --api etcd_json" + etcd, "etcd-json", 2);
        assertThat(ashlar.ends(2, bench + "--any --gather")).contains("nothing was sent");
    }

    private void assertRunsWithoutErrors(String line, String target, int runs) {
        assertThat(ashlar.ok(line).lines().skip(2))
                .hasSize(runs)
                .allSatisfy(row -> assertThat(row).startsWith("| " + target).endsWith(" 0 |"));
    }
}
