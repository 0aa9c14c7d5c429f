package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.backup.RestoreProxy.Fate;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.backup.ProxiedCluster.advice;
import static org.assertj.core.api.Assertions.assertThat;

/** A cluster that waits for its restore, on a bad day. {@link RestoreMatrixTest} interrupts every step. */
@Tag("faults")
class AwaitedRestoreTest {
    private static final String MARK = "/v1/kv/ashlar/restored";

    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckpointCluster target;

    @AutoClose
    private static RestoreProxy proxy;

    private static long savedToken;
    private static boolean isUsed;

    @TempDir
    private Path nightly;

    /** The files named older have a key that was deleted afterwards. Those named full are at the quota of default. */
    @BeforeAll
    static void backUp() throws IOException {
        try (CheckpointCluster source = CheckpointCluster.formed("awaited-source", new ClusterSize(1, 1, 1))) {
            Http http = source.apis().http();
            savedToken = EarlyClient.save(source.apis());
            source.apis().put("/v1/kv/revoked", "1");
            backUp(source, "older");
            http.send("DELETE", "/v1/kv/revoked", "").is(204);
            backUp(source, "newer");
            http.send("PUT", "/v1/keyspaces/default?quota_bytes=1", "").is(200);
            backUp(source, "full");
        }
        target = CheckpointCluster.waiting("awaited-target", new ClusterSize(1, 1, 1));
        proxy = new RestoreProxy(target.store().ports().url());
    }

    private static void backUp(CheckpointCluster source, String name) {
        source.ashlar("backup", file(name, "logical")).ends(0);
        source.ashlar("backup", "--checkpoint", file(name, "checkpoint")).ends(0);
    }

    @BeforeEach
    void replaceDisks() {
        proxy.reset();
        if (isUsed) {
            target.replaceDisks();
        }
        isUsed = true;
    }

    /** Regression: the cluster formed open for a logical file, and served an empty list and the fencing token 1. */
    @Test
    void clientsGetNothingBeforeALogicalRestoreHasEndedAlsoThroughRestarts() {
        Path file = file("newer", "logical");
        try (EarlyClient early = new EarlyClient(target.apis(), savedToken)) {
            proxy.at("PUT /v1/seed", 1, () -> Fate.FAILS_AFTER);
            String interrupted = throughProxy("restore", file).ends(3);
            target.awaitKeyTables();
            target.cluster().processes().forEach(ServerProcess::kill);
            target.cluster().processes().forEach(ServerProcess::start);
            target.cluster().processes().forEach(target.cluster()::awaitReady);
            target.cluster().awaitLeaders();

            for (String path :
                    List.of("/v1/watch", "/v1/history?key=a", "/v1/locks", "/v1/locks/leader", "/v1/kv/a?wait=1m")) {
                assertThat(target.apis().http().send("GET", path, "").is(503).body())
                        .as(path)
                        .contains("\"restoring\"");
            }
            assertThat(target.ashlar("status", "--check").ends(1)).contains("the cluster's keys are closed");
            assertThat(interrupted).doesNotContain("--resume");
            follow(follow(interrupted).ends(3)).ends(0);

            early.checkServed();
        }
        assertThat(target.apis().keyspaces().get("app").path("quota_bytes").asLong())
                .isEqualTo(9_000_000);
        target.apis().http().send("GET", MARK, "").is(404);
    }

    /** Regression: the Job's mark stayed, and no nightly backup was saved from then on. */
    @Test
    void theCommandLineRecordsTheEndOfAJobsRestore() throws IOException {
        Path file = file("newer", "checkpoint");
        proxy.at("POST last rows", 1, () -> Fate.FAILS_BEFORE);
        AshlarCli.runJob(Map.of("ASHLAR_STORE_URL", proxy.url()), "restore", file)
                .ends(1);
        Path copy = Files.copy(file, nightly.resolve("copy"));

        follow(target.ashlar("status", "--check").ends(1).replace("FILE", copy.toString()))
                .ends(0);

        assertThat(target.apis().http().send("GET", MARK, "").body()).startsWith("done newer-checkpoint.backup, ");
        assertThat(job("restore", file).ends(0)).contains("restored already");
        assertThat(job("restore", file("older", "checkpoint")).ends(3)).contains("restored from another file");
    }

    /** Regression: the Job failed for ever. The mark that it leaves is the one that 0.6.0 left after a dead Job. */
    @Test
    void aFullQuotaOnlyWarnsAndAStaleMarkStopsNoBackup() throws IOException {
        assertThat(job("restore", file("full", "logical")).ends(0)).contains("does not record it", "keyspace_full");
        assertThat(target.apis().http().send("GET", MARK, "").body()).startsWith("begun ");

        for (String isCheckpoint : List.of("false", "true")) {
            Path folder = Files.createDirectory(nightly.resolve(isCheckpoint));
            Map<String, String> environment = target.environment();
            environment.put("ASHLAR_CHECKPOINT", isCheckpoint);

            AshlarCli.runJob(environment, "backup", folder).ends(0);

            assertThat(job("restore", folder, "--verify").ends(0)).contains("verified");
        }
    }

    /** Regression: the loser was told to resume, which brought a deleted key into the other restore's data. */
    @ParameterizedTest
    @ValueSource(strings = {"checkpoint", "logical"})
    void theLoserOfTwoRestoresIsNotToldToMerge(String kind) {
        AtomicReference<Ran> winner = new AtomicReference<>();
        proxy.at("PUT /v1/seed", 1, () -> {
            winner.set(target.ashlar("restore", file("newer", kind)));
            return Fate.PASSES;
        });

        String loser = throughProxy("restore", file("older", kind)).ends(3);

        winner.get().ends(0);
        assertThat(loser).contains("another restore").doesNotContain("--resume");
        follow(loser).ends(0);
        assertThat(target.ashlar("restore", file("older", kind)).ends(3))
                .contains("restored from another backup")
                .doesNotContain("--resume");
        target.apis().http().send("GET", "/v1/kv/revoked", "").is(404);
    }

    /** Regression: the restore counted the keys of the deleted keyspace, and ended with exit code 0. */
    @Test
    void aKeyspaceThatIsCreatedAgainDuringASeedingIsReported() {
        proxy.at("POST last rows", 1, () -> {
            target.apis().http().send("DELETE", "/v1/keyspaces/app", "").is(204);
            target.apis().http().send("PUT", "/v1/keyspaces/app", "").is(200);
            return Fate.PASSES;
        });

        String report = throughProxy("restore", file("newer", "checkpoint")).ends(3);

        assertThat(report).contains("the keyspace app was deleted");
        follow(report).ends(0);
        target.apis().http().send("GET", "/v1/keyspaces/app/kv/config/etcd", "").is(200);
    }

    @Test
    void oneKeyspaceKeepsTheWholeClusterClosedToo() {
        proxy.at(RestoreProxy.KEY_ROWS, 1, () -> Fate.FAILS_AFTER);
        String interrupted = throughProxy("restore", file("newer", "logical"), "--only-keyspace", "app", "--as", "copy")
                .ends(4);
        target.apis().http().send("GET", "/v1/kv/config/mode", "").is(503);

        follow(interrupted).ends(0);

        assertThat(target.apis().keyspaces()).containsOnlyKeys("default", "copy");
        target.apis()
                .http()
                .send("GET", "/v1/keyspaces/copy/kv/config/etcd", "")
                .is(200);
        target.apis().http().send("GET", "/v1/kv/config/mode", "").is(404);
    }

    private Ran job(Object... arguments) {
        return AshlarCli.runJob(target.environment(), arguments);
    }

    private static Ran throughProxy(Object... arguments) {
        return AshlarCli.runInProcess(Map.of("ASHLAR_ENDPOINT", proxy.url()), arguments);
    }

    /** Runs the first command that a message recommends. */
    private static Ran follow(String message) {
        assertThat(advice(message)).as(message).isNotEmpty();
        return target.ashlar((Object[]) advice(message).getFirst().split(" ", -1));
    }

    private static Path file(String name, String kind) {
        return directory.resolve(name + "-" + kind + ".backup");
    }
}
