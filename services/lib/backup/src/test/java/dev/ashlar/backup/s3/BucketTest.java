package dev.ashlar.backup.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.file.StoredBackup;

import static dev.ashlar.backup.Samples.backup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BucketTest {
    private static final byte[] SAVED = {1, 2, 3};

    @AutoClose
    private final FakeS3 s3 = new FakeS3();

    private final Map<String, String> settings = s3.settings();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {8 << 20, (16 << 20) + 1})
    void fileOfManyPartsComesBackAsItWas(int size) throws IOException {
        byte[] content = new byte[size];
        new Random(1).nextBytes(content);

        try (Bucket bucket = open()) {
            bucket.put(Files.write(directory.resolve("a.backup"), content));
            bucket.get("a.backup", directory.resolve("copy"));
        }

        assertThat(Files.mismatch(directory.resolve("copy"), directory.resolve("a.backup")))
                .isEqualTo(-1);
        assertThat(s3.authorizations).allMatch(line -> line.matches(".*Credential=tester/\\d+/us-east-1/s3/.*"));
    }

    @ParameterizedTest
    @CsvSource({
        "part, 400, RequestTimeout",
        "part, 429, TooManyRequests",
        "part, 307, TemporaryRedirect",
        "complete, 200, InternalError",
        "create, 503, SlowDown"
    })
    void aPassingFaultIsRetried(String operation, int status, String code) throws IOException {
        s3.faults.put(operation, FakeS3.error(status, code));

        try (Bucket bucket = open()) {
            bucket.put(Files.write(directory.resolve("a.backup"), SAVED));
        }

        assertThat(s3.faults).isEmpty();
        assertThat(s3.objects.get("team a/a.backup")).isEqualTo(SAVED);
    }

    @Test
    void anUploadThatIsNotCompletedLeavesNothing() throws IOException {
        try (Bucket bucket = open();
                Upload upload = bucket.upload("a.backup")) {
            upload.write(SAVED);
            assertThat(s3.uploads).isNotEmpty();
        }

        assertThat(s3.objects).isEmpty();
        assertThat(s3.uploads).isEmpty();
    }

    @Test
    void aDownloadThatStallsIsRetried() throws IOException {
        s3.objects.put("team a/a.backup", SAVED);
        s3.faults.put("get", exchange -> {
            exchange.sendResponseHeaders(200, SAVED.length);
            exchange.getResponseBody().write(9);
            exchange.getResponseBody().flush();
        });

        try (Bucket bucket = Bucket.open(location(), settings, Duration.ofSeconds(2))) {
            bucket.get("a.backup", directory.resolve("copy"));
        }

        assertThat(directory.resolve("copy")).hasBinaryContent(SAVED);
    }

    @Test
    void aRefusalNamesItsReasonAndTheRegionAndLeavesNoFile() throws IOException {
        s3.faults.put("get", exchange -> {
            exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-central-1");
            FakeS3.error(403, "AccessDenied").respond(exchange);
        });

        try (Bucket bucket = open()) {
            assertThatThrownBy(() -> bucket.get("a.backup", directory.resolve("copy")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("/bucket/team a/a.backup", "status 403", "AccessDenied", "eu-central-1")
                    .hasMessageNotContaining("secret");
        }

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void backupsAreListedByTheirTimeAndArchivedOnesByThatOfTheirUpload() throws IOException {
        s3.objects.putAll(Map.of(
                "team a/ashlar-0-archived.backup", backup(99),
                "team a/ashlar-1.backup", backup(20),
                "team a/ashlar-2.backup", backup(30),
                "team a/ashlar-before-upgrade.backup", backup(10),
                "team a/notes.txt", SAVED,
                "team a/other/ashlar-3.backup", backup(40)));
        s3.faults.put("header", FakeS3.error(403, "InvalidObjectState"));

        try (Bucket bucket = open()) {
            assertThat(bucket.list())
                    .containsExactly(
                            new StoredBackup("ashlar-2.backup", 30),
                            new StoredBackup("ashlar-1.backup", 20),
                            new StoredBackup("ashlar-0-archived.backup", 15),
                            new StoredBackup("ashlar-before-upgrade.backup", 10));
        }
    }

    @Test
    void anS3UrlTakesItsServerAndRegionFromTheEnvironment() throws IOException {
        s3.objects.put("a+b %/x.backup", SAVED);
        settings.putAll(Map.of("AWS_ENDPOINT_URL", s3.url(), "AWS_REGION", "eu-west-1"));
        S3Location location = S3Location.parse("s3://bucket/a+b %/x.backup");

        try (Bucket bucket = Bucket.open(location, settings)) {
            assertThat(bucket.exists(location.name())).isTrue();
            assertThat(bucket.exists("y.backup")).isFalse();
        }

        assertThat(s3.authorizations).allMatch(line -> line.contains("/eu-west-1/"));
    }

    @Test
    void settingsThatDoNotFitAreNamed() {
        for (String url :
                List.of("s3://", "bucket", "https://a_b/bucket", "https://host/bucket/%", "https://host/b/a b")) {
            assertThatThrownBy(() -> S3Location.parse(url)).hasMessageContaining("https://HOST/BUCKET");
        }
        assertThatThrownBy(() -> S3Location.parse("https://bucket.s3.eu-west-1.amazonaws.com/prefix"))
                .hasMessageContaining("bucket in its host name");
        settings.put("ASHLAR_S3_CA_FILE", directory.resolve("missing").toString());
        assertThatThrownBy(this::open).hasMessageContaining("ASHLAR_S3_CA_FILE");
        settings.remove("AWS_SECRET_ACCESS_KEY");
        assertThatThrownBy(this::open).hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    private Bucket open() throws IOException {
        return Bucket.open(location(), settings);
    }

    private S3Location location() throws IOException {
        return S3Location.parse(settings.get("ASHLAR_S3_URL")).asFolder();
    }
}
