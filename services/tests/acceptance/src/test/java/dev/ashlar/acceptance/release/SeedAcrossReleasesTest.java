package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.launch.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A waiting store of one version is restored from a released file, by the command line of either version. The other
 * version then opens the disks. The coordinator is of the last release, so the cluster starts at that release's format.
 */
@Tag("release")
class SeedAcrossReleasesTest {
    @ParameterizedTest(name = "{0} into an old cluster: {1}, by an old command line: {2}")
    @CsvSource({
        "checkpoint-9bc59901, false, false",
        "checkpoint-9bc59901, false, true",
        "checkpoint-9bc59901, true, false",
        "backup-a94f0ffe, false, false",
        "backup-a94f0ffe, false, true",
        "backup-a94f0ffe, true, false"
    })
    void theOtherVersionOpensTheDisks(String name, boolean isOldCluster, boolean isOldCli, @TempDir Path directory)
            throws IOException, InterruptedException {
        Archive archive = Archive.unpack(name, directory);
        try (LocalCluster cluster = LocalCluster.start(
                "seed-" + name + "-" + isOldCluster + "-" + isOldCli,
                new ClusterSize(1, 1, 1),
                waiting(),
                started -> started.awaitReady(started.stores().getFirst()))) {
            ServerProcess store = cluster.stores().getFirst();
            if (!isOldCluster) {
                store.kill();
                store.startFrom(build(false));
                cluster.awaitReady(store);
            }
            Http http = new Http(store.ports().url(), "");
            List<String> words = List.of(
                    "-e",
                    http.url(),
                    "--timeout",
                    "2m",
                    "restore",
                    archive.backup().toString());

            Ran restore = isOldCli ? Release.LAST.run(words) : AshlarCli.run(http.url(), words.toArray());
            restore.ends(0);
            restart(cluster, !isOldCluster);

            JsonNode expected = archive.expected();
            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(http, store.etcdPort(), expected));
            Unavailable.retry("the keys", new StoredKeys(http, expected)::checkRestored);
        }
    }

    @Test
    void theLastReleaseRestoresWhatThisVersionSavesBeforeFinalize(@TempDir Path directory)
            throws IOException, InterruptedException {
        Path checkpoint = directory.resolve("checkpoint.backup");
        Path logical = directory.resolve("logical.backup");
        try (LocalCluster cluster = LocalCluster.start(
                "seed-before-finalize",
                new ClusterSize(1, 1, 1),
                waiting(),
                started -> started.awaitReady(started.stores().getFirst()))) {
            Http http = new Http(cluster.stores().getFirst().ports().url(), "");
            cluster.await(
                    "an empty cluster",
                    () -> http.send("DELETE", "/v1/seed", "").status() < 300);
            cluster.await(
                    "a write",
                    () -> http.send("PUT", "/v1/keyspaces/default/kv/a", "old").status() < 300);
            restart(cluster, false);
            Unavailable.retry("a keyspace", () -> http.send("PUT", "/v1/keyspaces/team", "")
                    .is(200));
            http.send("PUT", "/v1/keyspaces/team/kv/a", "1").is(201);
            http.send("PUT", "/v1/keyspaces/team/kv/a", "2").is(200);
            http.send("PUT", "/v1/kv/a", "new").is(200);
            http.send("PUT", "/v1/keyspaces/team?retention=1h", "").is(409);
            assertThat(http.send("GET", "/v1/keyspaces", "").json().findValuesAsText("quota_bytes"))
                    .containsExactly("0", "0");
            AshlarCli.run(http.url(), "backup", "--checkpoint", checkpoint).ends(0);
            AshlarCli.run(http.url(), "backup", logical).ends(0);

            cluster.processes().forEach(ServerProcess::kill);
            cluster.processes().forEach(cluster::loseDisk);
            cluster.processes().forEach(process -> process.startFrom(build(true)));
            cluster.awaitReady(cluster.stores().getFirst());
            Release.LAST
                    .run(List.of("-e", http.url(), "--timeout", "2m", "restore", checkpoint.toString()))
                    .ends(0);

            assertThat(http.send("GET", "/v1/kv/a", "").is(200).body()).isEqualTo("new");
            assertThat(http.send("GET", "/v1/keyspaces/team/kv/a", "").is(200).body())
                    .isEqualTo("2");
            http.send("DELETE", "/v1/keyspaces/team", "").is(204);
            AshlarCli.run(http.url(), "restore", logical, "--only-keyspace", "team")
                    .ends(0);
            assertThat(http.send("GET", "/v1/keyspaces/team/kv/a", "").is(200).body())
                    .isEqualTo("2");
        }
    }

    @Test
    void aCoordinatorOfTheLastReleaseHoldsBackANewCheckpointUntilItIsUpgraded(@TempDir Path directory) {
        Path checkpoint = directory.resolve("checkpoint.backup");
        try (LocalCluster source = LocalCluster.start("seed-mixed-source", new ClusterSize(1, 1, 1), Settings.ETCD)) {
            Http http = new Http(source.stores().getFirst().ports().url(), "");
            Unavailable.retry("a write", () -> http.send("PUT", "/v1/kv/a", "1").is(201));
            AshlarCli.run(http.url(), "backup", "--checkpoint", checkpoint).ends(0);
        }
        try (LocalCluster cluster =
                LocalCluster.start("seed-mixed", new ClusterSize(1, 3, 1), waiting(), started -> started.stores()
                        .forEach(ServerProcess::kill))) {
            ServerProcess store = cluster.stores().getFirst();
            ServerProcess older = cluster.coordinators().getLast();
            cluster.coordinators().forEach(cluster::awaitReady);
            cluster.coordinators().stream().filter(each -> each != older).forEach(each -> upgrade(cluster, each));
            upgrade(cluster, store);
            Http http = new Http(store.ports().url(), "");

            assertThat(AshlarCli.run(http.url(), "--timeout", "2m", "restore", checkpoint)
                            .ends(3))
                    .contains("data format 5", "all stores and coordinators");

            upgrade(cluster, older);
            cluster.await(
                    "a restore at the new format",
                    () -> AshlarCli.run(http.url(), "--timeout", "2m", "restore", checkpoint)
                                    .exit()
                            == 0);
            assertThat(http.send("GET", "/v1/kv/a", "").is(200).body()).isEqualTo("1");
        }
    }

    private static void upgrade(LocalCluster cluster, ServerProcess process) {
        process.kill();
        process.startFrom(build(false));
        cluster.awaitReady(process);
    }

    private static void restart(LocalCluster cluster, boolean isOld) {
        cluster.processes().forEach(ServerProcess::kill);
        cluster.processes().forEach(process -> process.startFrom(build(isOld)));
        cluster.processes().forEach(cluster::awaitReady);
    }

    private static Programs build(boolean isOld) {
        return isOld ? Release.LAST.services() : Programs.find();
    }

    private static Settings waiting() {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                Settings.ETCD.apply(name, environment);
                if (name.startsWith("coordinator-")) {
                    environment.put("ASHLAR_AWAIT_RESTORE", "true");
                }
            }

            @Override
            public Programs build() {
                return Release.LAST.services();
            }
        };
    }
}
