package dev.ashlar.node.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Copies of backups in S3-compatible storage, which is a real server. */
class BucketCopiesTest {
    private static final int MORE_THAN_TWO_PARTS = 40 << 20;

    @TempDir
    private static Path shared;

    private static S3Server server;

    @TempDir
    private Path volume;

    private Path bucket;
    private Map<String, String> settings;

    @BeforeAll
    static void start() throws IOException {
        server = S3Server.start(shared, Files.createDirectory(shared.resolve("data")));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createBucket() throws IOException {
        bucket = Files.createTempDirectory(shared.resolve("data"), "bucket-");
        settings = new HashMap<>(server.settings(bucket.getFileName() + "/team%20a/"));
    }

    @Test
    void bucketKeepsItsOwnNumberOfTheNewestBackups() throws Exception {
        settings.put("ASHLAR_S3_KEEP", "3");
        update("ashlar-1.backup", "ashlar-2.backup");
        assertThat(names()).containsExactly("ashlar-2.backup", "ashlar-1.backup");

        update("ashlar-3.backup", "ashlar-4.backup");

        assertThat(names()).containsExactly("ashlar-4.backup", "ashlar-3.backup", "ashlar-2.backup");
        assertThat(bucket.resolve("team a/ashlar-4.backup")).hasContent("ashlar-4.backup");
    }

    /** A volume with fewer or older files than the bucket takes nothing away from it. */
    @Test
    void lostVolumeCostsNoCopy() throws Exception {
        update("ashlar-1.backup", "ashlar-2.backup");
        Files.delete(volume.resolve("ashlar-1.backup"));
        Files.delete(volume.resolve("ashlar-2.backup"));

        update("ashlar-3.backup");

        assertThat(names()).containsExactly("ashlar-3.backup", "ashlar-2.backup", "ashlar-1.backup");
    }

    @Test
    void fileOfManyPartsComesBackAsItWas() throws Exception {
        byte[] content = new byte[MORE_THAN_TWO_PARTS];
        new Random(1).nextBytes(content);
        Files.write(volume.resolve("ashlar-1.backup"), content);
        BucketCopies.update(List.of(volume.resolve("ashlar-1.backup")), settings);
        Files.delete(volume.resolve("ashlar-1.backup"));

        BucketCopies.fetch(volume, "", settings);

        assertThat(volume.resolve("ashlar-1.backup")).hasBinaryContent(content);
    }

    @Test
    void restoreTakesTheNewestUnlessItHasBegunWithAnother() throws Exception {
        update("ashlar-1.backup", "ashlar-2.backup", "ashlar-3.backup");
        Path empty = Files.createDirectory(volume.resolve("empty"));

        BucketCopies.fetch(empty, "", settings);
        assertThat(files(empty)).containsExactly("ashlar-3.backup");

        BucketCopies.fetch(empty, "ashlar-1.backup", settings);
        assertThat(files(empty)).containsExactly("ashlar-1.backup", "ashlar-3.backup");

        BucketCopies.fetch(empty, "../ashlar-2.backup", settings);
        assertThat(files(empty)).containsExactly("ashlar-1.backup", "ashlar-3.backup");
    }

    @Test
    void wrongSecretIsToldAndLeavesNothing() {
        settings.put("AWS_SECRET_ACCESS_KEY", "wrong");

        assertThatThrownBy(() -> update("ashlar-1.backup"))
                .isInstanceOf(ApiFailure.class)
                .hasMessageContaining("status 403")
                .hasMessageNotContaining("wrong");
        assertThat(bucket).isEmptyDirectory();
    }

    @Test
    void settingsThatDoNotFitAreNamed() {
        assertThatThrownBy(() -> Bucket.of(Map.of("ASHLAR_S3_URL", "s3://bucket")))
                .hasMessageContaining("https://HOST/BUCKET");
        assertThatThrownBy(() -> Bucket.of(Map.of("ASHLAR_S3_URL", "https://127.0.0.1/bucket/a b")))
                .hasMessageContaining("https://HOST/BUCKET");
        assertThatThrownBy(() -> Bucket.of(Map.of("ASHLAR_S3_URL", "https://127.0.0.1/bucket")))
                .hasMessageContaining("AWS_ACCESS_KEY_ID is not");
    }

    private void update(String... names) throws Exception {
        for (String name : names) {
            Files.writeString(volume.resolve(name), name);
        }
        BucketCopies.update(files(volume).stream().map(volume::resolve).toList(), settings);
    }

    private List<String> names() throws Exception {
        try (Bucket opened = Bucket.of(settings).orElseThrow()) {
            return opened.names();
        }
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }
}
