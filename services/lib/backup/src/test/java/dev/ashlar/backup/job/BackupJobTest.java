package dev.ashlar.backup.job;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.Samples;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.cluster.ClusterHeader;

import static dev.ashlar.backup.Samples.item;
import static org.assertj.core.api.Assertions.assertThat;

class BackupJobTest {
    @TempDir
    Path directory;

    private final JobReport report = new JobReport();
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
        backup = Samples.backup(System.currentTimeMillis(), item("a", "1"));
    }

    @AfterEach
    void stop() {
        store.stop(0);
    }

    @Test
    void completeBackupIsKeptAndOldOnesAreDeleted() throws IOException {
        Files.write(directory.resolve("ashlar-before-upgrade.backup"), Samples.backup(2020));
        Files.write(directory.resolve("ashlar-2021.backup"), Samples.backup(2021));
        Files.writeString(directory.resolve("ashlar-2022.backup.part"), "half");
        assertThat(run("admin", "2")).isZero();
        assertThat(files()).hasSize(2).contains("ashlar-2021.backup").allMatch(name -> name.endsWith(".backup"));
    }

    @ParameterizedTest
    @CsvSource({
        "ASHLAR_KEEP, 0",
        "ASHLAR_KEEP, -1",
        "ASHLAR_KEEP, all",
        "ASHLAR_S3_KEEP, 0",
        "ASHLAR_WAIT_S, 0",
        "ASHLAR_CHECKPOINT, ture",
        "ASHLAR_TOKEN_FILE, /dev/null"
    })
    void aWrongSettingIsRefusedBeforeAnythingChanges(String name, String value) throws IOException {
        Files.write(directory.resolve("ashlar-2020.backup"), Samples.backup(2020));
        Files.writeString(directory.resolve("ashlar-2021.backup.part"), "half");

        assertThat(run("admin", "1", Map.of(name, value))).isEqualTo(3);

        assertThat(files()).containsExactly("ashlar-2020.backup", "ashlar-2021.backup.part");
    }

    @Test
    void theReportNamesTheNewBackup() throws IOException {
        assertThat(run("admin", "7")).isZero();

        assertThat(report.json()).isEqualTo("""
                {"result":"saved","file":"%s","stored_in":"claim"}""".formatted(directory.resolve(files().getFirst())));
    }

    @Test
    void theReportOfAClusterWithoutKeysNamesNoBackup() throws IOException {
        backup = Samples.backup(System.currentTimeMillis());

        assertThat(run("admin", "7")).isZero();

        assertThat(report.json()).isEqualTo("{\"result\":\"no_keys\"}");
    }

    @Test
    void otherUsersCannotReadABackup() throws IOException {
        assertThat(run("admin", "7")).isZero();

        assertThat(Files.getPosixFilePermissions(directory.resolve(files().getFirst())))
                .doesNotContain(PosixFilePermission.OTHERS_READ);
    }

    @Test
    void aFailedBackupDeletesNoOlderOne() throws IOException {
        Files.write(directory.resolve("ashlar-2020.backup"), Samples.backup(2020));
        Files.write(directory.resolve("ashlar-2021.backup"), Samples.backup(2021));

        assertThat(run("wrong", "1")).isEqualTo(3);

        assertThat(files()).hasSize(2);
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

    /** Regression: once the volume for backups was full, no further backup succeeded. One that fails deletes nothing. */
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
            backup = Samples.backup(Long.MAX_VALUE, large("a"), large("b"), large("c"));
            assertThat(run("admin", "7")).isZero();
            assertThat(files())
                    .hasSize(3)
                    .contains("ashlar-2021.backup", "ashlar-2022.backup")
                    .allMatch(name -> name.endsWith(".backup"));

            BackupItem[] tooMuch =
                    Stream.of("abcdefghi".split("")).map(BackupJobTest::large).toArray(BackupItem[]::new);
            List<String> before = files();
            byte[] fitting = Samples.backup(Arrays.copyOf(tooMuch, 5));
            for (byte[] unusable : List.of(
                    Samples.backup(tooMuch),
                    Arrays.copyOf(fitting, fitting.length - 3),
                    Samples.backup(large("a"), item(Contents.RESTORE_MARK, "begun x"), large("b")))) {
                backup = unusable;
                assertThat(run("admin", "7")).isEqualTo(3);
                assertThat(files()).isEqualTo(before);
            }

            // The next backup may get its name within the same second.
            Files.move(directory.resolve(before.getLast()), directory.resolve("ashlar-newest.backup"));
            backup = fitting;
            assertThat(run("admin", "7")).isZero();
            assertThat(files())
                    .hasSize(2)
                    .contains("ashlar-newest.backup")
                    .doesNotContain("ashlar-2021.backup", "ashlar-2022.backup");
        } finally {
            assertThat(mount("umount", directory.toString())).isTrue();
        }
    }

    @Test
    void fullVolumeLosesNoBackupOfAnotherCluster() throws Exception {
        Assumptions.assumeTrue(
                mount("mount", "-t", "tmpfs", "-o", "size=512k", "tmpfs", directory.toString()),
                "needs the right to mount a tmpfs");
        try {
            for (int time = 1; time <= 3; time++) {
                byte[] lost = Arrays.copyOf(Samples.backupOf("lost", time), 150_000);
                Files.write(directory.resolve("ashlar-" + time + ".backup"), lost);
            }
            backup = Samples.backup(4, item("a", "x".repeat(200_000)));

            assertThat(run("admin", "7")).isEqualTo(3);

            assertThat(files()).containsExactly("ashlar-1.backup", "ashlar-2.backup", "ashlar-3.backup");
        } finally {
            assertThat(mount("umount", directory.toString())).isTrue();
        }
    }

    /** Regression: after a loss of all data, nightly backups of the new, empty cluster pushed out the good ones. */
    @Test
    void clusterWithoutKeysReplacesNoBackup() throws IOException {
        backup = Samples.backup();
        assertThat(run("admin", "1")).as("a new cluster").isZero();
        assertThat(files()).isEmpty();
        Files.writeString(directory.resolve("ashlar-2021.backup"), "old");
        assertThat(run("admin", "1")).as("it has held keys").isZero();
        backup = Samples.backup(item("a", "1"), item(Contents.RESTORE_MARK, "begun ashlar-2021.backup"));
        assertThat(run("admin", "1")).as("it is being filled").isEqualTo(3);
        assertThat(files()).containsExactly("ashlar-2021.backup");
    }

    /** Regression: a URL that could not be parsed ended the Job with exit code 1, so it ran again and again. */
    @Test
    void aBackupThatIsNotCopiedHasItsOwnExitCode() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            Map<String, String> settings = s3.settings();
            s3.faults.put("create", FakeS3.error(403, "SignatureDoesNotMatch"));
            assertThat(run("admin", "7", settings)).isEqualTo(4);
            assertThat(run("admin", "7", Map.of("ASHLAR_S3_URL", s3.url() + "/bucket/%")))
                    .isEqualTo(4);
            assertThat(s3.objects).isEmpty();

            assertThat(run("admin", "7", settings)).isZero();

            assertThat(s3.objects).hasSameSizeAs(files());
        }
    }

    @Test
    void theDownloadNamesTheCluster() {
        List<String> named = new CopyOnWriteArrayList<>();
        store.createContext("/v1/cluster", exchange -> FakeS3.send(exchange, 200, "{\"cluster_id\":\"c\"}"));
        store.removeContext("/v1/backup");
        store.createContext("/v1/backup", exchange -> {
            named.add(exchange.getRequestHeaders().getFirst(ClusterHeader.NAME));
            FakeS3.send(exchange, 503, "{\"code\":\"no_leader\"}");
        });

        assertThat(run("admin", "7")).isEqualTo(3);
        assertThat(named).containsExactly("c");
    }

    @ParameterizedTest
    @CsvSource({"503, disk_full, 0", "409, conflict, 0", "403, forbidden, 3"})
    void aLogicalBackupReplacesACheckpointThatCannotBeCleaned(int status, String code, int exit) throws IOException {
        store.createContext(
                "/v1/cluster",
                exchange -> FakeS3.send(
                        exchange, 200, """
                {"cluster_id":"c","stores":[{"name":"s","http_address":"127.0.0.1:%d"}],"shards":[{"shard":0}]}
                """.formatted(store.getAddress().getPort())));
        store.createContext("/v1/archive", exchange -> FakeS3.send(exchange, status, "{\"code\":\"" + code + "\"}"));

        assertThat(run("admin", "7", Map.of("ASHLAR_CHECKPOINT", "true"))).isEqualTo(exit);

        assertThat(files()).hasSize(exit == 0 ? 1 : 0);
        for (String name : files()) {
            assertThat(directory.resolve(name)).hasBinaryContent(backup);
        }
    }

    @Test
    void missingTokenFailsTheBackup() throws IOException {
        assertThat(run("", "7")).isEqualTo(3);
        assertThat(files()).noneMatch(name -> name.endsWith(".backup"));
    }

    @Test
    void unreadableAuthorityFailsTheBackup() {
        assertThat(BackupJob.run(
                        directory,
                        Map.of(
                                "ASHLAR_STORE_URL",
                                "https://127.0.0.1:" + store.getAddress().getPort(),
                                "ASHLAR_CA_FILE",
                                "/does/not/exist"),
                        false,
                        report))
                .isEqualTo(3);
    }

    private int run(String token, String keep) {
        return run(token, keep, Map.of());
    }

    private int run(String token, String keep, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put(
                "ASHLAR_STORE_URL", "http://127.0.0.1:" + store.getAddress().getPort());
        settings.put("ASHLAR_TOKEN", token);
        settings.putIfAbsent("ASHLAR_KEEP", keep);
        return BackupJob.run(directory, settings, false, report);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static boolean mount(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }

    private static BackupItem large(String key) {
        return new BackupItem(key, new byte[1_000_000], "text/plain", 1, 1, 0);
    }
}
