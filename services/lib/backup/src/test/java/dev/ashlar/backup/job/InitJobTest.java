package dev.ashlar.backup.job;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.Samples;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.ObjectName;

import static org.assertj.core.api.Assertions.assertThat;

/** What keeps the Job from starting a cluster. {@code LostClusterTest} has the starts, with real processes. */
class InitJobTest {
    private static final String ARCHIVED = "4b9f3f0e-0000-4000-8000-000000000000";

    @AutoClose
    private final FakeS3 s3 = new FakeS3();

    @TempDir
    private Path volume;

    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final Map<String, String> settings = s3.settings();
    private volatile String state = "waiting";
    private HttpServer store;

    @BeforeEach
    void start() throws IOException {
        store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        store.createContext(
                "/v1/cluster",
                exchange -> FakeS3.send(
                        exchange,
                        200,
                        state.equals("formed")
                                ? "{\"cluster_id\":\"new\",\"shards\":[{}]}"
                                : "{\"cluster_id\":\"new\"}"));
        store.createContext("/v1/seed", exchange -> {
            if (!exchange.getRequestMethod().equals("GET")) {
                changes.add(exchange.getRequestMethod());
            }
            FakeS3.send(exchange, 200, "{\"state\":\"" + state + "\"}");
        });
        store.start();
        settings.put(
                "ASHLAR_STORE_URL", "http://127.0.0.1:" + store.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        store.stop(0);
    }

    @Test
    void aClusterWithoutBackupsStartsEmpty() {
        assertThat(init("--replace=")).isZero();

        assertThat(changes).containsExactly("DELETE");
    }

    @Test
    void aDamagedFileCountsAsABackup() throws IOException {
        Files.write(volume.resolve("cut.backup"), new byte[3]);

        keepsWaiting(3, "--replace=");
    }

    @Test
    void aBackupInTheBucketAloneKeepsTheClusterWaiting() throws IOException {
        s3.objects.put("team a/ashlar-1.backup", Samples.backupOf("a", 1));

        keepsWaiting(3, "--replace=");
    }

    @Test
    void anArchiveCountsAsABackup() {
        archiveUntil(5_000);

        keepsWaiting(3, "--replace=");
    }

    @Test
    void aBucketThatCannotBeReadMayHaveABackup() {
        s3.chaos = _ -> Optional.of(FakeS3.error(403, "AccessDenied"));

        keepsWaiting(1, "--replace=");
        keepsWaiting(1, "--replace=a");
    }

    @Test
    void aForgottenWipeDoesNotReplaceALaterCluster() throws IOException {
        Files.write(volume.resolve("ashlar-1.backup"), Samples.backupOf("a", 1));
        s3.objects.put("team a/ashlar-2.backup", Samples.backupOf("b", 2));
        keepsWaiting(3, "--replace=a");

        archiveUntil(5_000);

        keepsWaiting(3, "--replace=b");
        JobReport report = new JobReport();
        assertThat(RestoreJob.list(volume, settings, report)).isZero();
        assertThat(report.json()).contains("\"last_writer\":\"" + ARCHIVED);
    }

    @Test
    void aClusterThatHasFormedIsLeftAlone() throws IOException {
        Files.write(volume.resolve("ashlar-1.backup"), Samples.backupOf("a", 1));
        state = "formed";

        assertThat(init("--replace=")).isZero();

        assertThat(changes).isEmpty();
    }

    private void archiveUntil(long endMs) {
        s3.objects.put(
                "team a/" + new ObjectName.Log(new Chain(ARCHIVED, 1, 1_000), 1_000, 1, endMs, "0000abcd").key(),
                new byte[1]);
    }

    private void keepsWaiting(int exitCode, String option) {
        assertThat(init(option)).isEqualTo(exitCode);
        assertThat(changes).isEmpty();
    }

    private int init(String option) {
        return JobCommand.run(new String[] {"init", volume.toString(), option}, settings);
    }
}
