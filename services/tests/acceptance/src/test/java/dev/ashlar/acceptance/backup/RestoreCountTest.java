package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;

import static org.assertj.core.api.Assertions.assertThat;

/** A restore whose count lacks a single key leaves the keys closed, and its advice brings all data back. */
@Tag("checkpoints")
class RestoreCountTest {
    private static final ClusterSize SIZE = new ClusterSize(1, 1, 1);
    private static final List<String> KEYS = List.of("/v1/kv/a", "/v1/kv/b", "/v1/keyspaces/team/kv/a");

    @TempDir
    private static Path directory;

    private static Path checkpoint;
    private static Path logical;

    @BeforeAll
    static void backUp() {
        checkpoint = directory.resolve("checkpoint.backup");
        logical = directory.resolve("logical.backup");
        try (CheckpointCluster source = CheckpointCluster.formed("count-source", SIZE)) {
            source.ashlar("keyspace", "create", "team").ends(0);
            KEYS.forEach(key -> source.apis().put(key, "1"));
            source.ashlar("backup", "--checkpoint", checkpoint).ends(0);
            source.ashlar("backup", logical).ends(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "team"})
    void aSeedingThatLacksAKeyStartsOver(String keyspace) throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("count-seeding-" + keyspace, SIZE)) {
            assertThat(restoreWithLowCount(target, checkpoint, keyspace))
                    .contains("the keyspace " + keyspace + " lacks 1 ", "empty disks");
            checkKeys(target, 503);

            target.replaceDisks();
            target.ashlar("restore", checkpoint).ends(0);

            checkKeys(target, 200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "team"})
    void aLogicalRestoreThatLacksAKeyResumes(String keyspace) throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("count-logical-" + keyspace, SIZE)) {
            assertThat(restoreWithLowCount(target, logical, keyspace))
                    .contains("the keyspace " + keyspace + " lacks 1 ", "--resume");
            checkKeys(target, 503);

            target.ashlar("restore", logical, "--resume").ends(0);

            checkKeys(target, 200);
        }
    }

    /** Regression: the restore opened the keys, and ended with 0. */
    @Test
    void aLowCountThatCannotBeCheckedLeavesTheKeysClosed() throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("count-unchecked", SIZE);
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            proxy.undercount("team");
            Map<String, String> withoutScratch = new HashMap<>(environment(proxy));
            withoutScratch.put("ASHLAR_SORT_DIR", directory.resolve("absent").toString());

            Ran restore = AshlarCli.runInProcess(withoutScratch, "restore", checkpoint);

            assertThat(restore.ends(3)).contains("the keyspace team has 1 keys fewer", "ASHLAR_SORT_DIR", "--resume");
            checkKeys(target, 503);
            target.ashlar("restore", checkpoint, "--resume").ends(0);
            checkKeys(target, 200);
        }
    }

    @Test
    void theJobRepeatsARestoreWhoseCountCouldNotBeChecked() throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("count-unchecked-job", SIZE);
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            proxy.undercount("team");
            Map<String, String> withoutScratch = new HashMap<>(environment(proxy));
            withoutScratch.put("ASHLAR_SORT_DIR", directory.resolve("absent").toString());

            assertThat(AshlarCli.runJob(withoutScratch, "restore", checkpoint).ends(3))
                    .contains("repeat the restore");
            checkKeys(target, 503);

            AshlarCli.runJob(target.environment(), "restore", checkpoint).ends(0);
            checkKeys(target, 200);
        }
    }

    /** Regression: the key that records the restore counted in place of the missing one. */
    @Test
    void theJobsRecordHidesNoMissingKey() throws IOException {
        try (CheckpointCluster target = CheckpointCluster.waiting("count-job", SIZE);
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            proxy.undercount("default");

            Ran job = AshlarCli.runJob(environment(proxy), "restore", checkpoint);

            assertThat(job.ends(3)).contains("the keyspace default lacks 1 ");
            checkKeys(target, 503);
        }
    }

    private static String restoreWithLowCount(CheckpointCluster target, Path file, String keyspace) throws IOException {
        try (RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            proxy.undercount(keyspace);
            return AshlarCli.runInProcess(environment(proxy), "restore", file).ends(3);
        }
    }

    private static Map<String, String> environment(RestoreProxy proxy) {
        return Map.of(
                "ASHLAR_ENDPOINT",
                proxy.url(),
                "ASHLAR_STORE_URL",
                proxy.url(),
                "ASHLAR_SORT_DIR",
                directory.toString());
    }

    private static void checkKeys(CheckpointCluster target, int status) {
        KEYS.forEach(key -> target.apis().http().send("GET", key, "").is(status));
    }
}
