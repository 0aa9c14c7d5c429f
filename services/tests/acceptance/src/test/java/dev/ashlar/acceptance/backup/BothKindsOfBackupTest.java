package dev.ashlar.acceptance.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/** A checkpoint and a logical backup of the same data give clusters that no client can tell apart. */
class BothKindsOfBackupTest {
    @TempDir
    private Path directory;

    private final RevisionLedger ledger = new RevisionLedger();
    private AwkwardData data;
    private List<String> saved;
    private Map<String, Long> savedEtags;

    @Test
    @Tag("faults")
    void threeSeededReplicasEqualALogicalRestore() {
        backUp(1);
        Map<String, Long> quotaUsage;
        try (CheckpointCluster logical = CheckpointCluster.waiting("both-kinds-logical", new ClusterSize(1, 1, 1))) {
            logical.ashlar("restore", logical()).ends(0);
            quotaUsage = quotaUsage(logical);
            checkRestored(logical);
        }

        try (CheckpointCluster seeded = CheckpointCluster.waiting("both-kinds-seeded", ClusterSize.ONE_COORDINATOR)) {
            seeded.ashlar("restore", checkpoint()).ends(0);

            assertThat(seeded.voters()).isGreaterThanOrEqualTo(2);
            seeded.cluster().await("the third voter", () -> seeded.voters() == 3);
            for (ServerProcess store : seeded.cluster().stores()) {
                Unavailable.retry(store.name(), () -> assertThat(etags(new BothApis(store)))
                        .isEqualTo(savedEtags));
            }
            // A restored change is encoded a few bytes shorter. The old versions had more than 100,000 bytes.
            quotaUsage(seeded)
                    .forEach((name, bytes) -> assertThat(bytes).as(name).isCloseTo(quotaUsage.get(name), within(100L)));
            checkRestored(seeded);
        }
    }

    @Test
    @Tag("checkpoints")
    void everyWayWithOneShard() {
        restoreInEveryWay(1);
    }

    @Test
    @Tag("checkpoints")
    void everyWayWithThreeShards() {
        restoreInEveryWay(3);
    }

    /** The keyspace default is empty then, and so accepts any restore. */
    @Test
    @Tag("checkpoints")
    void severalShardsThatOnlyTheHttpApiHasWritten() {
        ClusterSize size = new ClusterSize(3, 1, 4);
        try (CheckpointCluster source = CheckpointCluster.formed("http-only-source", new ClusterSize(1, 1, 4))) {
            IntStream.range(0, 20).forEach(i -> source.apis().put("/v1/kv/key/" + i, "value " + i));
            saved = AwkwardData.visible(source.apis());
            source.ashlar("backup", "--checkpoint", checkpoint()).ends(0);
        }
        try (CheckpointCluster target = CheckpointCluster.waiting("http-only-target", size)) {
            AshlarCli.runJob(target.environment(), "restore", checkpoint()).ends(0);

            target.cluster().awaitFullyReplicated();
            assertThat(target.view().orElseThrow().shards())
                    .flatMap(ShardInfo::replicas)
                    .filteredOn(ReplicaInfo::votes)
                    .hasSize(12);
            Unavailable.retry("the data", () -> assertThat(AwkwardData.visible(target.apis()))
                    .containsExactlyElementsOf(saved));
            assertThat(AshlarCli.runJob(target.environment(), "restore", checkpoint())
                            .ends(0))
                    .contains("restored already");
        }
    }

    private void restoreInEveryWay(int shards) {
        backUp(shards);
        try (CheckpointCluster target =
                CheckpointCluster.waiting("both-kinds-target-" + shards, new ClusterSize(1, 1, shards))) {
            target.ashlar("restore", checkpoint()).ends(0);
            assertThat(etags(target.apis())).isEqualTo(savedEtags);
            checkRestored(target);
            seedFromItself(target);

            target.replaceDisks();
            target.ashlar("restore", logical()).ends(0);
            checkRestored(target);
            seedFromItself(target);

            target.replaceDisks();
            target.ashlar("restore", checkpoint()).ends(0);
            checkRestored(target);

            target.replaceDisks();
            assertThat(target.apis().http().send("DELETE", "/v1/seed", "").status())
                    .isLessThan(300);
            target.awaitKeyTables();
            target.ashlar("restore", checkpoint()).ends(0);
            checkRestored(target);
        }
    }

    /** Makes both backups, after which the source goes on writing. */
    private void backUp(int shards) {
        try (CheckpointCluster source =
                CheckpointCluster.formed("both-kinds-source-" + shards, new ClusterSize(1, 1, shards))) {
            data = new AwkwardData(source.apis());
            saved = AwkwardData.visible(source.apis());
            savedEtags = etags(source.apis());
            source.ashlar("backup", logical()).ends(0);
            source.ashlar("backup", "--checkpoint", checkpoint()).ends(0);
            ledger.readAndWrite(source.apis());
        }
        assertThat(saved)
                .anyMatch(line -> line.endsWith("up to an hour"))
                .anyMatch(line -> line.startsWith("team lease"))
                .anyMatch(line -> line.startsWith("locked role reader"));
    }

    private void checkRestored(CheckpointCluster target) {
        Unavailable.retry(
                "the data", () -> assertThat(AwkwardData.visible(target.apis())).containsExactlyElementsOf(saved));
        data.checkPastIsGone(target.apis());
        ledger.readAndWrite(target.apis());
    }

    /** Replaces a restored cluster by a checkpoint of it, in which keys expire during the seeding. */
    private void seedFromItself(CheckpointCluster target) {
        Path file = directory.resolve(target.view().orElseThrow().clusterId() + ".backup");
        List<String> before = AwkwardData.visible(target.apis());
        AwkwardData.writeBriefKeys(target.apis());
        target.ashlar("backup", "--checkpoint", file).ends(0);
        target.apis().put("/v1/kv/spread/0", "after the backup");
        target.replaceDisks();

        target.ashlar("restore", file).ends(0);

        assertThat(AwkwardData.visible(target.apis())).containsExactlyElementsOf(before);
        target.cluster().await("the brief keys to expire", () -> !AwkwardData.hasBriefKeys(target.apis()));
        data.checkPastIsGone(target.apis());
        ledger.readAndWrite(target.apis());
    }

    private static Map<String, Long> etags(BothApis store) {
        return store.list("/v1/kv").stream()
                .collect(Collectors.toMap(item -> item.path("key").asText(), item -> item.path("revision")
                        .asLong()));
    }

    private static Map<String, Long> quotaUsage(CheckpointCluster cluster) {
        Map<String, JsonNode> keyspaces = cluster.apis().keyspaces();
        return keyspaces.keySet().stream()
                .collect(Collectors.toMap(
                        name -> name, name -> keyspaces.get(name).path("bytes").asLong()));
    }

    private Path logical() {
        return directory.resolve("logical.backup");
    }

    private Path checkpoint() {
        return directory.resolve("checkpoint.backup");
    }
}
