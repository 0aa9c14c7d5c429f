package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster of three stores before, during and straight after its seeding. */
@Tag("checkpoints")
class SeededClusterTest {
    @TempDir
    private static Path directory;

    private static Path checkpoint;
    private static List<String> saved;

    @BeforeAll
    static void backUp() {
        checkpoint = directory.resolve("checkpoint.backup");
        try (CheckpointCluster source = CheckpointCluster.formed("seeded-source", new ClusterSize(1, 1, 1))) {
            var unused = new AwkwardData(source.apis());
            saved = AwkwardData.visible(source.apis());
            AwkwardData.writeBriefKeys(source.apis());
            source.ashlar("backup", "--checkpoint", checkpoint).ends(0);
        }
    }

    @Test
    void clientsSeeNothingUntilAMajorityHasTheData() {
        try (CheckpointCluster target = CheckpointCluster.waiting("seeded-closed", ClusterSize.ONE_COORDINATOR)) {
            assertThat(problems(target)).contains("waiting for a restore");
            assertThat(target.ashlar("restore", checkpoint, "--dry-run").ends(0))
                    .containsIgnoringCase("seed");
            assertThat(CheckpointCluster.seedState(target.store())).isEqualTo("waiting");
            checkRefuses(target.apis());
            List<ServerProcess> late = target.cluster().stores().subList(1, 3);
            CompletableFuture<Ran> restore;

            try (ServerProcess _ = withoutDiskSpace(late.getFirst());
                    ServerProcess _ = withoutDiskSpace(late.getLast())) {
                restore = AshlarCli.inBackground(() -> target.ashlar("restore", checkpoint));
                target.cluster().await("the first voter", () -> target.voters() == 1);
                target.awaitKeyTables();
            }

            target.cluster().runningStores().forEach(store -> checkRefuses(new BothApis(store)));
            assertThat(target.ashlar("backup", "--checkpoint", directory.resolve("early.backup"))
                            .ends(3))
                    .contains("restore");
            target.cluster().await("the brief keys to expire", () -> !target.apis()
                    .http()
                    .get("/v1/kv?restore=true&keys_only=true&limit=1000")
                    .toString()
                    .contains("brief/"));
            assertThat(restore).isNotDone();
            late.getFirst().start();

            assertThat(restore.join().ends(0))
                    .containsPattern(
                            "shard 0 has 2 of 3 voters.*" + late.getLast().name());
            assertThat(AwkwardData.visible(target.apis())).containsExactlyElementsOf(saved);
            late.getLast().start();
            target.cluster().await("all voters", () -> target.voters() == 3);
            checkData(target);
        }
    }

    /** Regression: the status advised empty disks for a cluster with two voters, of which one had all acknowledged writes. */
    @Test
    void aDiskThatIsLostAfterTheKeysHaveOpenedIsAnOrdinaryLossOfQuorum() {
        try (CheckpointCluster target = CheckpointCluster.waiting("seeded-open", ClusterSize.ONE_COORDINATOR);
                ServerProcess _ = withoutDiskSpace(target.cluster().stores().getLast())) {
            target.ashlar("restore", checkpoint).ends(0);
            target.apis().put("/v1/kv/acknowledged", "1");

            target.store().kill();
            target.cluster().loseDisk(target.store());
            target.store().start();

            target.cluster()
                    .await("the status to name the loss", () -> problems(target).contains("lost its disk"));
            assertThat(problems(target)).doesNotContain("empty disks");
        }
    }

    /** Replaces a store by a process that takes no replica. The caller closes that process. */
    private static ServerProcess withoutDiskSpace(ServerProcess store) {
        store.kill();
        ServerProcess full = store.with(Map.of("ASHLAR_MIN_FREE_BYTES", Long.toString(1L << 50)));
        full.start();
        return full;
    }

    private static void checkRefuses(BothApis store) {
        Http http = store.http();
        Map.of(
                        "GET /v1/kv/order", "",
                        "GET /v1/kv/order?consistency=stale", "",
                        "GET /v1/kv?prefix=app/", "",
                        "GET /v1/watch", "",
                        "GET /v1/history?key=order", "",
                        "PUT /v1/kv/early", "1",
                        "POST /v1/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"order\"}]}",
                        "GET /v1/keyspaces/team/kv/http/typed", "",
                        "POST /v1/locks/early", "{\"owner\":\"w\",\"ttl\":\"1h\"}")
                .forEach((request, body) -> http.send(request.split(" ", 2)[0], request.split(" ", 2)[1], body)
                        .is(503));
        for (String keyspace : List.of("default", "team")) {
            for (boolean isSerializable : List.of(false, true)) {
                Map<String, Object> range = Map.of("key", BothApis.base64("app/empty"), "serializable", isSerializable);
                assertThat(store.tryEtcd(new HostClient(keyspace), "kv/range", range)
                                .path("code")
                                .asInt())
                        .as("the gRPC status of a range in %s", keyspace)
                        .isEqualTo(14);
            }
        }
    }

    @Test
    void aLostSeedNeverBecomesAnEmptyReplica() {
        try (CheckpointCluster target = CheckpointCluster.waiting("seeded-lost", ClusterSize.ONE_COORDINATOR)) {
            List<ServerProcess> others = target.cluster().stores().subList(1, 3);
            CompletableFuture<Ran> restore;
            try (ServerProcess _ = withoutDiskSpace(others.getFirst());
                    ServerProcess _ = withoutDiskSpace(others.getLast())) {
                restore = AshlarCli.inBackground(() -> target.ashlar("restore", checkpoint));
                target.cluster().await("the first voter", () -> target.voters() == 1);
                target.store().kill();
            }

            target.cluster().loseDisk(target.store());
            target.cluster().stores().forEach(ServerProcess::start);

            target.cluster()
                    .await("the status to name the loss", () -> problems(target).contains("empty disks"));
            assertThat(restore.join().exit()).isNotZero();
            assertThat(target.ashlar("restore", "--resume", checkpoint).ends(3)).contains("empty disks");
            assertThat(AshlarCli.runJob(target.environment(), "restore", checkpoint)
                            .ends(3))
                    .contains("empty disks");
            target.cluster().stores().forEach(store -> checkRefuses(new BothApis(store)));
            target.replaceDisks();
            target.ashlar("restore", checkpoint).ends(0);
            checkData(target);
        }
    }

    @Test
    void aSeededClusterIsRepairedSavedAndArchived() throws IOException {
        Path logical = directory.resolve("again-logical.backup");
        Path again = directory.resolve("again-checkpoint.backup");
        Path fromDisk = directory.resolve("disk.backup");
        CheckpointCluster seeded = CheckpointCluster.waiting("seeded-source-again", ClusterSize.ONE_COORDINATOR);
        List<String> later;
        Path fromArchive;
        try (ArchivedCluster archived = ArchivedCluster.of(seeded.cluster(), directory)) {
            archived.startArchiver();
            seeded.ashlar("restore", checkpoint).ends(0);

            seeded.cluster().awaitFullyReplicated();
            seeded.cluster().awaitPreferredLeaders();
            seeded.ashlar("backup", "--checkpoint", again).ends(0);
            checkThatAFollowerSentIt(seeded);
            seeded.ashlar("backup", logical).ends(0);
            AshlarCli.runInProcess(archived.environment(), "backup", "--checkpoint", "s3://backups/nightly/")
                    .ends(0);
            AshlarCli.runInProcess(archived.environment(), "backup", "--verify", "s3://backups/nightly/")
                    .ends(0);
            rebuildSeededStore(seeded);
            archived.awaitArchived();
            Unavailable.retry("a write", () -> seeded.apis().put("/v1/kv/later", "only in the log"));
            later = AwkwardData.visible(seeded.apis());
            archived.awaitArchived();
            archived.recover("latest", "--checkpoint").ends(0);
            fromArchive = archived.file();
            seeded.cluster().awaitReplicasAgree();
            seeded.cluster().processes().forEach(ServerProcess::kill);
            AshlarCli.run("", "recover", "--from", seeded.store().dataDir(), "--checkpoint", fromDisk)
                    .ends(0);
        }

        try (CheckpointCluster target = CheckpointCluster.waiting("seeded-again", new ClusterSize(1, 1, 1))) {
            for (Path file : List.of(logical, again, fromArchive, fromDisk)) {
                assertThat(CheckpointConversionTest.version(file)).isEqualTo(file.equals(logical) ? 1 : 2);
                target.replaceDisks();
                target.ashlar("restore", file).ends(0);
                assertThat(AwkwardData.visible(target.apis()))
                        .as("%s", file)
                        .containsExactlyElementsOf(file.equals(logical) || file.equals(again) ? saved : later);
            }
        }
    }

    private static void checkThatAFollowerSentIt(CheckpointCluster source) {
        Http coordinator =
                new Http(source.cluster().coordinators().getFirst().ports().url(), "");
        Supplier<List<String>> senders =
                () -> coordinator.get("/v1/events?after=0&limit=1000").findParents("kind").stream()
                        .filter(event -> event.path("kind").asText().equals("backup_sent"))
                        .map(event -> event.path("subject").asText())
                        .toList();
        source.cluster().await("the backup's event", () -> !senders.get().isEmpty());
        assertThat(senders.get().getFirst())
                .startsWith("store-")
                .doesNotStartWith(source.cluster().leaderOf("any").name());
    }

    private static void rebuildSeededStore(CheckpointCluster target) {
        String disk = target.replicas().stream()
                .map(replica -> replica.store())
                .filter(store -> store.startsWith(target.store().name() + "."))
                .findFirst()
                .orElseThrow();
        target.store().kill();
        target.cluster().loseDisk(target.store());
        target.store().start();
        target.cluster()
                .await(
                        "a replica on the new disk",
                        () -> target.voters() == 3
                                && target.replicas().stream()
                                        .noneMatch(replica -> replica.store().equals(disk)));
        target.cluster().awaitFullyReplicated();
        checkData(target);
    }

    private static void checkData(CheckpointCluster target) {
        for (ServerProcess store : target.cluster().stores()) {
            Unavailable.retry(store.name(), () -> assertThat(AwkwardData.visible(new BothApis(store)))
                    .containsExactlyElementsOf(saved));
        }
    }

    private static String problems(CheckpointCluster target) {
        return target.view().map(ClusterView::problems).orElse(List.of()).toString();
    }
}
