package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.LogCheck;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.common.disk.DataDirectory;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Every {@link Archive} of a release opens or restores completely. A comparison is repeated only while the cluster is
 * unavailable, so a key that is wrong for a moment fails the test.
 *
 * <p>A data directory gets its original ports: its map names them, and on other ports its stores would first call the
 * processes that listen there now. If a port is taken, {@code ashlar dev} starts nothing.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReleasedDataTest {
    private static final HostClient ETCD = new HostClient("127.0.0.1");
    private static final String KEY = "{\"key\":\"YQ==\"}";
    private static final Duration START_MAX = Duration.ofMinutes(5);

    @TempDir
    Path directory;

    private Http store;

    private int etcdPort;

    static List<String> dataDirectories() throws IOException {
        return archives().stream().filter(name -> name.startsWith("format")).toList();
    }

    /** {@code ReleasedArchiveTest} and {@link MigrationUnderFaultsTest} have the archives that are left out. */
    static List<String> backups() throws IOException {
        return archives().stream()
                .filter(name -> Stream.of("format", "archive-", "keys-").noneMatch(name::startsWith))
                .toList();
    }

    private static List<String> archives() throws IOException {
        try (Stream<Path> files = Files.list(Archive.folder())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".zip"))
                    .map(name -> name.replace(".zip", ""))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everyFormatHasAnArchive() throws IOException {
        for (int format = 1; format <= DataDirectory.FORMAT; format++) {
            assertThat(dataDirectories()).contains("format" + format);
        }
    }

    @ParameterizedTest
    @MethodSource("dataDirectories")
    @Tag("faults")
    void dataDirectoryOpensCompletely(String name) throws Exception {
        Archive archive = Archive.unpack(name, directory);
        JsonNode expected = archive.expected();
        Path output = directory.resolve("output");
        int offset = archive.portOffset();
        store = new Http("http://127.0.0.1:" + (8_080 + offset), "");

        etcdPort = 2_379 + offset;

        ClusterSize size = archive.size();
        List<Object> command =
                new ArrayList<>(List.of("dev", "--port-offset", offset, "--data", archive.data(), "--etcd"));
        command.addAll(List.of("--stores", size.stores(), "--coordinators", size.coordinators()));
        if (Boolean.getBoolean("ashlar.acceptance.native")) {
            command.add("--native");
        }
        Process cluster = AshlarCli.start(output, command.toArray());
        try {
            await().atMost(START_MAX)
                    .until(() -> !cluster.isAlive() || Files.readString(output).contains("Ready after"));
            assertThat(cluster.isAlive()).as(Files.readString(output)).isTrue();
            if (expected.has("resume")) {
                resumeRestore(archive);
            }

            Unavailable.retry("the keys", new StoredKeys(store, expected)::checkOpened);
            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(store, etcdPort, expected));
            checkServesKeyTable();
        } finally {
            cluster.destroy();
            if (!cluster.waitFor(LocalCluster.WAIT_MAX)) {
                cluster.destroyForcibly().waitFor();
            }
        }
        // `ashlar dev` restarts a process that has run out of memory, so only the log shows it.
        try (Stream<Path> logs = Files.list(archive.data().resolve("logs"))) {
            LogCheck.check(logs.toList());
        }
    }

    @ParameterizedTest
    @MethodSource("backups")
    @Tag("faults")
    void backupRestoresCompletely(String name) throws IOException {
        Archive archive = Archive.unpack(name, directory);
        JsonNode expected = archive.expected();

        try (LocalCluster cluster = LocalCluster.start("released-" + name, new ClusterSize(1, 1, 1), Settings.ETCD)) {
            store = new Http(cluster.stores().getFirst().ports().url(), "");
            etcdPort = cluster.stores().getFirst().etcdPort();
            eventually("etcd's API", () -> assertThat(
                            ETCD.call(etcdPort, "kv/range", KEY).has("header"))
                    .isTrue());
            AshlarCli.Ran restore = AshlarCli.run(store.url(), "restore", archive.backup(), "--timeout", "2m");
            assertThat(restore.exit()).as(restore.output()).isZero();

            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(store, etcdPort, expected));
            Unavailable.retry("the keys", new StoredKeys(store, expected)::checkRestored);
        }
    }

    @Test
    void aPartialBackupNamesWhatItLacks() throws IOException {
        Archive archive = Archive.unpack("backup-94feb822-partial", directory);

        AshlarCli.Ran verify = AshlarCli.run("", "backup", "--verify", archive.backup());

        assertThat(verify.ends(0)).contains(": partial", "team-a-old", "unfinished");
    }

    private void resumeRestore(Archive archive) throws IOException {
        List<Object> command = new ArrayList<>(List.of("restore", archive.backup(), "--resume", "--timeout", "2m"));
        archive.expected().get("resume").forEach(option -> command.add(option.asText()));

        assertThat(AshlarCli.run(store.url(), command.toArray()).ends(0)).doesNotContain("unverified");
    }

    /** The keys were served already, which no replica does in an older format. */
    private void checkServesKeyTable() {
        eventually("the format of the shards", () -> assertThat(
                        store.get("/v1/cluster").path("shards"))
                .isNotEmpty()
                .allMatch(shard -> shard.at("/data/format").asInt() == DataDirectory.FORMAT_AT_FIRST));
        eventually("a put", () -> assertThat(ETCD.call(etcdPort, "kv/put", KEY).toString())
                .contains("revision"));
        eventually("a new keyspace", () -> assertThat(
                        AshlarCli.run(store.url(), "keyspace", "create", "team").exit())
                .isZero());
    }
}
