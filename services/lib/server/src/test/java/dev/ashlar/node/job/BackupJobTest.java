package dev.ashlar.node.job;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSection;

import static org.assertj.core.api.Assertions.assertThat;

class BackupJobTest {
    @TempDir
    Path directory;

    private HttpServer store;
    private byte[] backup = new byte[0];

    @BeforeEach
    void start() throws IOException {
        store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        store.createContext("/v1/backup", exchange -> {
            boolean known = "Bearer admin".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(known ? 200 : 401, 0);
            exchange.getResponseBody().write(known ? backup : "{}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        store.start();
        backup = backup(item("a", "1"));
    }

    @AfterEach
    void stop() {
        store.stop(0);
    }

    @Test
    void completeBackupIsKeptAndOldOnesAreDeleted() throws IOException {
        for (String old : List.of("ashlar-2020.backup", "ashlar-2021.backup", "ashlar-2022.backup.part")) {
            Files.writeString(directory.resolve(old), "old");
        }
        assertThat(run("admin", "2")).isZero();
        assertThat(files()).hasSize(2).contains("ashlar-2021.backup").allMatch(name -> name.endsWith(".backup"));
    }

    /** Regression: a backup whose stream ended between two frames could get its final name. */
    @Test
    void incompleteBackupIsDiscarded() throws IOException {
        backup = Arrays.copyOf(backup, backup.length - 3);
        assertThat(run("admin", "7")).isEqualTo(3);
        assertThat(files()).noneMatch(name -> name.endsWith(".backup"));
    }

    /** Regression: on a full volume each failed backup left a part that took more space. */
    @Test
    void failedDownloadLeavesNoFile() throws IOException {
        Files.writeString(directory.resolve("ashlar-2022.backup.part"), "of a Job that was killed");
        Files.writeString(directory.resolve("ashlar-2021.backup"), "old");
        backup = Arrays.copyOf(backup, backup.length - 3);
        assertThat(run("admin", "7")).isEqualTo(3);
        assertThat(files()).containsExactly("ashlar-2021.backup");
    }

    /** Regression: once the volume for backups was full, no further backup succeeded. */
    @Test
    void fullVolumeLosesOldestBackupsFirst() throws Exception {
        boolean mounted = mount("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", directory.toString());
        if (!mounted) {
            System.err.println("SKIPPED BackupJobTest (full volume): it needs the right to mount a tmpfs (root)");
        }
        Assumptions.assumeTrue(mounted, "needs the right to mount a tmpfs");
        try {
            for (String old : List.of("ashlar-2020.backup", "ashlar-2021.backup", "ashlar-2022.backup")) {
                Files.write(directory.resolve(old), new byte[2_500_000]);
            }
            backup = backup(large("a"), large("b"), large("c"));
            assertThat(run("admin", "7")).isZero();
            assertThat(files())
                    .hasSize(3)
                    .contains("ashlar-2021.backup", "ashlar-2022.backup")
                    .allMatch(name -> name.endsWith(".backup"));

            BackupItem[] tooMuch =
                    Stream.of("abcdefghi".split("")).map(BackupJobTest::large).toArray(BackupItem[]::new);
            backup = backup(tooMuch);
            assertThat(run("admin", "7")).isEqualTo(3);
            assertThat(files())
                    .singleElement()
                    .asString()
                    .isGreaterThan("ashlar-2023")
                    .endsWith(".backup");
        } finally {
            assertThat(mount("umount", directory.toString())).isTrue();
        }
    }

    /** Regression: after a loss of all data, nightly backups of the new, empty cluster pushed out the good ones. */
    @Test
    void clusterWithoutKeysReplacesNoBackup() throws IOException {
        backup = backup();
        assertThat(run("admin", "1")).as("a new cluster").isZero();
        assertThat(files()).isEmpty();
        Files.writeString(directory.resolve("ashlar-2021.backup"), "old");
        assertThat(run("admin", "1")).as("it has held keys").isEqualTo(3);
        backup = backup(item("a", "1"), item(RestoreJob.MARK, "begun ashlar-2021.backup"));
        assertThat(run("admin", "1")).as("it is being filled").isEqualTo(3);
        assertThat(files()).containsExactly("ashlar-2021.backup");
    }

    @Test
    void missingTokenFailsTheBackup() throws IOException {
        assertThat(run("", "7")).isEqualTo(3);
        assertThat(files()).noneMatch(name -> name.endsWith(".backup"));
    }

    @Test
    void unreadableAuthorityFailsTheBackup() {
        assertThat(BackupJob.run(directory, Map.of("ASHLAR_CA_FILE", "/does/not/exist")))
                .isEqualTo(3);
    }

    private int run(String token, String keep) {
        return BackupJob.run(
                directory,
                Map.of(
                        "ASHLAR_STORE_URL",
                        "http://127.0.0.1:" + store.getAddress().getPort(),
                        "ASHLAR_TOKEN",
                        token,
                        "ASHLAR_KEEP",
                        keep));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static boolean mount(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    private static BackupItem item(String key, String value) {
        return new BackupItem(key, value.getBytes(StandardCharsets.UTF_8), "text/plain", 1, 1, 0);
    }

    private static BackupItem large(String key) {
        return new BackupItem(key, new byte[1_000_000], "text/plain", 1, 1, 0);
    }

    static byte[] backup(BackupItem... items) throws IOException {
        return backup(1, items);
    }

    static byte[] backup(long createdMs, BackupItem... items) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer =
                new BackupWriter(out, new BackupHeader("11111111-2222-3333-4444-555555555555", createdMs, "0", 1));
        var unused = writer.shard(to -> {
            ShardSection section = ShardSection.begin(to, 0, items.length);
            for (BackupItem item : items) {
                section.add(item);
            }
            return section.end();
        });
        var alsoUnused = writer.finish();
        return out.toByteArray();
    }
}
