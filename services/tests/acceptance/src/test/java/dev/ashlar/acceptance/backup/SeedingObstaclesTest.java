package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** A seeding is an optimization: a cluster that cannot take a seed now is restored later, or in another way. */
@Tag("checkpoints")
class SeedingObstaclesTest {
    @TempDir
    private static Path directory;

    private static Path checkpoint;
    private static Path logical;
    private static long savedToken;

    @BeforeAll
    static void backUp() {
        checkpoint = directory.resolve("checkpoint.backup");
        logical = directory.resolve("logical.backup");
        try (CheckpointCluster source = CheckpointCluster.formed("obstacles-source", new ClusterSize(1, 1, 3))) {
            savedToken = EarlyClient.save(source.apis());
            source.ashlar("backup", "--checkpoint", checkpoint).ends(0);
            source.ashlar("backup", logical).ends(0);
        }
    }

    /** Regression: the dry run had no objection, and the restore failed on every attempt. */
    @Test
    void aCheckpointThatNoStoreHasRoomForIsConverted() throws IOException {
        // A seed must leave twice this reserve free, and a replica once.
        long reserve = Files.getFileStore(directory).getUsableSpace() * 2 / 3;
        Settings settings = (process, environment) -> {
            if (process.startsWith("store-")) {
                environment.put("ASHLAR_MIN_FREE_BYTES", Long.toString(reserve));
            }
        };
        try (CheckpointCluster target =
                        CheckpointCluster.waiting("obstacles-room", new ClusterSize(1, 1, 3), settings);
                EarlyClient early = new EarlyClient(target.apis(), savedToken)) {
            assertThat(target.ashlar("restore", checkpoint, "--dry-run").ends(0))
                    .contains("converting the checkpoint", "puts all shards on one store");

            target.ashlar("restore", checkpoint).ends(0);

            early.checkServed();
        }
    }

    @Test
    void aLogicalRestoreWritesAfterTheShardsHaveLeftTheSeededStore() throws IOException {
        Settings settings = (_, environment) -> environment.put("ASHLAR_REPLICATION_FACTOR", "1");
        try (CheckpointCluster target =
                        CheckpointCluster.waiting("obstacles-spread", new ClusterSize(3, 1, 3), settings);
                EarlyClient early =
                        new EarlyClient(new BothApis(target.cluster().stores().getLast()), savedToken);
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            CompletableFuture<List<String>> hosts = new CompletableFuture<>();
            proxy.at("POST /v1/batch", 1, () -> {
                target.cluster().stores().forEach(store -> new BothApis(store)
                        .http()
                        .send("GET", "/v1/watch?key=config/mode", "")
                        .is(503));
                hosts.complete(target.view().orElseThrow().shards().stream()
                        .flatMap(shard -> shard.replicas().stream())
                        .map(replica -> replica.store())
                        .toList());
                return RestoreProxy.Fate.PASSES;
            });

            AshlarCli.runInProcess(Map.of("ASHLAR_ENDPOINT", proxy.url()), "restore", logical)
                    .ends(0);

            assertThat(hosts.getNow(List.of()).stream().distinct()).hasSize(3);
            early.checkServed();
        }
    }

    /** With several shards and without etcd's API, a backup has no keyspace that could remember its restore. */
    @Test
    void aBackupWithoutKeyspacesIsNeitherMergedNorRestoredTwice() throws IOException {
        Path older = directory.resolve("older.backup");
        Path newer = directory.resolve("newer.backup");
        try (CheckpointCluster source =
                new CheckpointCluster(LocalCluster.start("obstacles-plain-source", new ClusterSize(1, 1, 3)))) {
            List.of("kept", "deleted")
                    .forEach(key -> source.awaitKeyTables().apis().put("/v1/kv/" + key, "1"));
            source.ashlar("backup", older).ends(0);
            source.ashlar("backup", newer).ends(0);
        }
        try (CheckpointCluster target = CheckpointCluster.waiting("obstacles-plain", new ClusterSize(1, 1, 3));
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            proxy.at("POST /v1/restore", 1, () -> RestoreProxy.Fate.FAILS_BEFORE);
            AshlarCli.runJob(Map.of("ASHLAR_STORE_URL", proxy.url()), "restore", newer)
                    .ends(1);
            assertThat(target.ashlar("restore", older, "--resume").ends(3)).contains("another backup");
            proxy.at("PUT /v1/kv/KEY", 1, () -> RestoreProxy.Fate.FAILS_BEFORE);
            AshlarCli.runJob(Map.of("ASHLAR_STORE_URL", proxy.url()), "restore", newer)
                    .ends(1);
            target.apis().http().send("DELETE", "/v1/kv/deleted", "").is(204);

            AshlarCli.runJob(target.environment(), "restore", newer).ends(0);

            assertThat(target.ashlar("restore", older).ends(3))
                    .contains("another backup")
                    .doesNotContain("--resume");
            target.apis().http().send("GET", "/v1/kv/kept", "").is(200);
            target.apis().http().send("GET", "/v1/kv/deleted", "").is(404);
        }
    }

    /** Regression: the cluster took the seed and formed with data format 1, in which it could not open its keys. */
    @Test
    void aCoordinatorThatWasNeverHeardDelaysTheSeedingOnlyUntilItCountsAsSilent() {
        Settings settings = (process, environment) -> {
            Settings.ETCD.apply(process, environment);
            environment.put("ASHLAR_AWAIT_RESTORE", "true");
        };
        try (CheckpointCluster target = new CheckpointCluster(LocalCluster.start(
                "obstacles-coordinator", new ClusterSize(1, 3, 3), settings, cluster -> cluster.stores()
                        .forEach(ServerProcess::kill)))) {
            List<ServerProcess> coordinators = target.cluster().coordinators();
            coordinators.forEach(target.cluster()::awaitReady);
            coordinators.forEach(ServerProcess::kill);
            long startedNanos = System.nanoTime();
            Stream.of(coordinators.get(0), coordinators.get(1), target.store()).forEach(ServerProcess::start);
            target.cluster().await("the cluster to wait", () -> CheckpointCluster.seedState(target.store())
                    .equals("waiting"));

            assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos))
                    .isGreaterThanOrEqualTo(12);
            assertThat(target.ashlar("restore", checkpoint).ends(0)).contains("seeding the cluster");
            target.apis().http().send("GET", "/v1/kv/config/mode", "").is(200);
        }
    }

    @Test
    void removingTheSettingLetsAClusterFormEmptyAndSettingItClosesNothing() {
        try (CheckpointCluster target = CheckpointCluster.waiting("obstacles-setting", new ClusterSize(1, 1, 1))) {
            ServerProcess waiting = target.cluster().coordinators().getFirst();
            waiting.kill();

            try (ServerProcess forming = waiting.with(Map.of("ASHLAR_AWAIT_RESTORE", "false"))) {
                forming.start();
                target.awaitKeyTables().apis().put("/v1/kv/first", "1");
            }
            waiting.start();
            target.cluster().awaitReady(waiting);

            target.cluster().await("the state", () -> CheckpointCluster.seedState(target.store())
                    .equals("formed"));
            target.apis().put("/v1/kv/second", "2");
        }
    }
}
