package dev.ashlar.acceptance.release;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The calls of data format 5 are refused while the last release can return. They work on every store as soon as
 * {@code finalize} has returned, and the last release then refuses the disks and the backups.
 */
@Tag("release")
class FinalizeTest {
    private static final String TEAM = "/v1/keyspaces/team";

    private static final Settings OLD = new Settings() {
        @Override
        public void apply(String name, Map<String, String> environment) {
            Checksums.LOGGED.apply(name, environment);
        }

        @Override
        public Programs build() {
            return Release.LAST.services();
        }
    };

    @Test
    void newCallsWaitForFinalize(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start("finalize", new ClusterSize(2, 1, 1), OLD)) {
            ServerProcess first = cluster.stores().getFirst();
            ServerProcess second = cluster.stores().getLast();
            Http coordinator = http(cluster.coordinators().getFirst());
            eventually("a keyspace", () -> http(first).send("PUT", TEAM, "").is(200));

            restart(cluster, Programs.find(), cluster.coordinators().getFirst(), first);
            eventually("the new version to lead", () -> {
                coordinator.post("/v1/stores/" + second.name() + "/drain", "");
                assertThat(cluster.view(first).orElseThrow().shards().getFirst().replicas())
                        .anyMatch(replica -> replica.store().startsWith(first.name() + ".")
                                && replica.replica() == leaderReplica(cluster, first));
            });
            checkFormat4(first);
            Checksums.checkNext(cluster);

            restart(cluster, Programs.find(), second);
            checkFormat4(second);
            restart(cluster, Release.LAST.services(), first);
            Checksums.checkNext(cluster);
            restart(cluster, Programs.find(), first);

            eventually("finalize", () -> assertThat(
                            coordinator.post("/v1/finalize", "").path("state").asText())
                    .isEqualTo("data format 5"));

            cluster.stores().forEach(FinalizeTest::checkFormat5);
            Checksums.checkNext(cluster);
            checkLastReleaseRefuses(cluster, directory);
        }
    }

    private static long leaderReplica(LocalCluster cluster, ServerProcess asked) {
        return cluster.view(asked).orElseThrow().shards().getFirst().leaderReplica();
    }

    private static void restart(LocalCluster cluster, Programs build, ServerProcess... processes) {
        for (ServerProcess process : processes) {
            process.kill();
            process.startFrom(build);
        }
        List.of(processes).forEach(cluster::awaitReady);
    }

    private static void checkFormat4(ServerProcess store) {
        Http http = http(store);
        Unavailable.retry("the calls of format 4", () -> {
            http.post(TEAM + "/txn", "{\"then\":[{\"op\":\"put\",\"key\":\"txn\",\"text\":\"1\"}]}");
            http.post("/v1/txn", "{\"then\":[{\"op\":\"put\",\"key\":\"session\",\"text\":\"1\",\"ttl\":\"1h\"}]}");
            String put = "{\"op\":\"put\",\"key\":\"refused\",\"text\":\"1\",\"ttl\":\"1h\"}";
            assertThat(List.of(
                            http.send("PUT", TEAM + "/kv/refused?ttl=1h", "1").is(409),
                            http.send("POST", TEAM + "/txn", "{\"else\":[" + put + "]}")
                                    .is(409),
                            http.send("POST", TEAM + "/batch", "{\"items\":[" + put + "]}")
                                    .is(207),
                            http.send("POST", TEAM + "/locks/refused", "{\"owner\":\"me\"}")
                                    .is(409),
                            http.send("GET", TEAM + "/locks", "").is(409),
                            http.send("PUT", TEAM + "/kv/refused", "1", "Ashlar-Fencing", "refused=1")
                                    .is(409),
                            http.send("POST", "/v1/ttl/session?ttl=1h", "").is(409)))
                    .allMatch(refusal -> refusal.body().contains("ashlar finalize"));
            http.send("GET", TEAM + "/kv/refused", "").is(404);
        });
    }

    /** A 503 is repeated, and a 409 fails the test. */
    private static void checkFormat5(ServerProcess store) {
        Http http = http(store);
        Unavailable.retry("the calls of format 5", () -> {
            http.send("PUT", TEAM + "/kv/txn?ttl=1h", "2").is(200);
            http.post(TEAM + "/ttl/txn?ttl=2h", "");
            http.post("/v1/ttl/session?ttl=2h", "");
        });
    }

    private static void checkLastReleaseRefuses(LocalCluster cluster, Path directory) throws Exception {
        Path logical = directory.resolve("logical");
        Path checkpoint = directory.resolve("checkpoint");
        AshlarCli.run(cluster, "backup", logical).ends(0);
        AshlarCli.run(cluster, "backup", "--checkpoint", checkpoint).ends(0);
        for (Path file : List.of(logical, checkpoint)) {
            assertThat(Release.LAST
                            .run(List.of("backup", "--verify", file.toString()))
                            .output())
                    .contains("restore it with a newer version");
        }
        ServerProcess store = cluster.stores().getLast();
        store.kill();
        store.startFrom(Release.LAST.services());
        cluster.await(
                "the last release to refuse the disk", () -> store.exitValue().isPresent());
        assertThat(store.logContains("has format 5, this version reads formats up to 4"))
                .isTrue();
    }

    private static Http http(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }
}
