package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.launch.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/** Whatever takes a backup takes a checkpoint. The tests share the source, and leave its data as they found it. */
@Tag("checkpoints")
class CheckpointConversionTest {
    @TempDir
    private static Path directory;

    private static CheckpointCluster source;
    private static Path checkpoint;
    private static Path logical;
    private static List<String> savedTeam;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void backUp() {
        source = CheckpointCluster.formed("conversion-source", new ClusterSize(1, 1, 1));
        var unused = new AwkwardData(source.apis());
        savedTeam = AwkwardData.visible(source.apis(), "team");
        checkpoint = directory.resolve("checkpoint.backup");
        logical = directory.resolve("logical.backup");
        source.ashlar("backup", "--checkpoint", checkpoint).ends(0);
        source.ashlar("backup", logical).ends(0);
    }

    @AfterAll
    static void stop() {
        if (source != null) {
            source.close();
        }
    }

    @Test
    void oneKeyspaceAndAPrefixReturn() {
        converting(source, "restore", checkpoint, "--only-keyspace", "team", "--as", "copy")
                .ends(0);
        assertThat(AwkwardData.visible(source.apis(), "copy")).containsExactlyElementsOf(savedTeam);
        source.apis()
                .http()
                .send("DELETE", "/v1/keyspaces/copy/kv?prefix=spread/", "")
                .is(200);

        Ran prefix = converting(
                source, "restore", checkpoint, "--only-keyspace", "team", "--as", "copy", "--prefix", "spread/");

        assertThat(prefix.ends(0)).contains("restored 12 keys");
        source.apis().http().send("DELETE", "/v1/keyspaces/copy", "").is(204);
    }

    @Test
    void anExportEqualsThatOfALogicalBackup() {
        for (String keyspace : List.of("default", "team")) {
            String expected = source.ashlar("-k", keyspace, "export", "--from", logical, "spread/", "--skip")
                    .ends(0);

            Ran export = converting(source, "-k", keyspace, "export", "--from", checkpoint, "spread/", "--skip");

            List<String> items =
                    expected.lines().filter(line -> line.contains("value ")).toList();
            assertThat(items).hasSize(12);
            assertThat(export.ends(0).lines()).containsSubsequence(items);
        }
    }

    @Test
    void recoverWritesALogicalBackup() throws IOException {
        Path file = scratch.resolve("converted.backup");

        AshlarCli.runJob(Map.of(), "recover", "--from", checkpoint, "--exclude-keyspaces", "locked", file)
                .ends(0);

        assertThat(List.of(version(checkpoint), version(file))).containsExactly(2, 1);
        assertThat(source.ashlar("backup", "--verify", file).ends(0)).contains("partial", "locked");
    }

    @Test
    void anotherNumberOfShardsGetsWhatALogicalBackupGives() {
        try (CheckpointCluster target = CheckpointCluster.waiting("conversion-shards", new ClusterSize(1, 1, 3))) {
            target.ashlar("restore", logical, "--separate-apis").ends(0);
            List<String> expected = AwkwardData.visible(target.apis());
            target.replaceDisks();
            Map<String, String> withoutRoom = target.environment();
            withoutRoom.put("ASHLAR_SORT_DIR", checkpoint.toString());
            assertThat(AshlarCli.runInProcess(withoutRoom, "restore", checkpoint, "--separate-apis")
                            .ends(3))
                    .contains("ASHLAR_SORT_DIR");
            converting(target, "restore", checkpoint, "--separate-apis", "--dry-run")
                    .ends(0);
            target.ashlar("restore", logical, "--separate-apis", "--dry-run").ends(0);
            assertThat(CheckpointCluster.seedState(target.store())).isEqualTo("waiting");
            Map<String, String> job = target.environment();
            job.putAll(Map.of("ASHLAR_SORT_DIR", scratch.toString(), "ASHLAR_SEPARATE_APIS", "true"));

            AshlarCli.runJob(job, "restore", checkpoint).ends(0);

            assertThat(AwkwardData.visible(target.apis())).containsExactlyElementsOf(expected);
            assertThat(scratch).isEmptyDirectory();
        }
    }

    @Test
    void aClusterWithDataIsRefused() {
        List<String> before = AwkwardData.visible(source.apis());

        assertThat(converting(source, "restore", checkpoint).ends(3)).contains("the cluster holds keys");

        assertThat(AwkwardData.visible(source.apis())).containsExactlyElementsOf(before);
    }

    @Test
    void aCommandLineWithoutTheStoresProgramChangesNothing() throws IOException, InterruptedException {
        Path jar = LocalCluster.home().resolve("services/tools/cli/target/ashlar.jar");
        Path output = scratch.resolve("output");
        ProcessBuilder command = new ProcessBuilder(
                        Programs.java().toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dashlar.home=" + scratch,
                        "-jar",
                        jar.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.command().addAll(List.of("restore", checkpoint.toString(), "--only-keyspace", "team", "--as", "none"));
        command.environment().putAll(source.environment());

        Ran refused = new Ran(command.start().waitFor(), Files.readString(output));

        assertThat(refused.ends(3)).contains("needs the store's program", "nothing was sent");
        assertThat(source.apis().keyspaces()).doesNotContainKey("none");
    }

    @Test
    void theBackupJobWritesACheckpointOnRequest() throws IOException {
        for (boolean isAsked : List.of(false, true)) {
            Path folder = Files.createDirectory(scratch.resolve("asked-" + isAsked));
            Map<String, String> environment = source.environment();
            environment.put("ASHLAR_CHECKPOINT", isAsked ? "true" : "");

            AshlarCli.runJob(environment, "backup", folder).ends(0);

            assertThat(folder.toFile().listFiles()).hasSize(1);
            assertThat(version(folder.toFile().listFiles()[0].toPath())).isEqualTo(isAsked ? 2 : 1);
            assertThat(AshlarCli.runJob(Map.of(), "restore", folder, "--verify").ends(0))
                    .contains("verified");
        }
    }

    @Test
    void aCheckpointCannotLeaveOutAnUnfinishedRestore() {
        Path file = scratch.resolve("refused.backup");
        source.apis().http().send("PUT", "/v1/keyspaces/stuck", "").is(200);
        source.apis()
                .http()
                .send("POST", "/v1/keyspaces/stuck/rows?backup=b", "")
                .is(204);
        try {
            assertThat(source.ashlar("backup", "--checkpoint", file).ends(3)).contains("stuck");
            source.ashlar("backup", "--checkpoint", file, "--exclude-keyspaces", "stuck")
                    .ends(2);
            assertThat(scratch).isEmptyDirectory();
        } finally {
            source.apis().http().send("DELETE", "/v1/keyspaces/stuck", "").is(204);
        }
    }

    /** Runs a command that converts the checkpoint, and checks that it leaves no temporary file. */
    private Ran converting(CheckpointCluster cluster, Object... arguments) {
        Map<String, String> environment = cluster.environment();
        environment.put("ASHLAR_SORT_DIR", scratch.toString());
        Ran ran = AshlarCli.runInProcess(environment, arguments);
        assertThat(scratch).isEmptyDirectory();
        return ran;
    }

    /** The version of a backup file: 1 for a logical backup, and 2 for a checkpoint. */
    static int version(Path file) throws IOException {
        return Files.readAllBytes(file)["ASHLARBK".length() + 1];
    }
}
