package dev.ashlar.backup.s3;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

import dev.ashlar.backup.FakeS3;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class UploadTest {
    @Test
    void sigtermAbortsTheUpload() throws Exception {
        try (FakeS3 s3 = new FakeS3()) {
            ProcessBuilder builder = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Daws.configFile=/dev/null",
                    "-Daws.sharedCredentialsFile=/dev/null",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Uploader.class.getName());
            builder.environment().clear();
            builder.environment().putAll(s3.settings());
            Process process = builder.redirectErrorStream(true).start();
            try {
                List<String> output = process.inputReader(StandardCharsets.UTF_8)
                        .lines()
                        .takeWhile(line -> !line.equals("begun"))
                        .toList();
                assertThat(s3.uploads).as("%s", output).isNotEmpty();

                process.toHandle().destroy();
                process.waitFor();

                assertThat(s3.uploads).isEmpty();
            } finally {
                process.destroyForcibly();
            }
        }
    }

    /** Release 0.3.0 sent 1,000 parts each of 8, 16 and so on up to 80 MiB. */
    private static final int LARGEST_RELEASED_MIB = 440_000;

    @Test
    void streamsUpTo31GibibytesHaveEqualParts() throws IOException {
        assertThat(partsInMib(PartSizes.DEFAULT, 10 << 10)).hasSize(640).containsOnly(16);
        assertThat(partsInMib(PartSizes.DEFAULT, 31 << 10)).containsOnly(16);
    }

    @Test
    void theLargestUploadOfTheLastReleaseFitsWithoutLargerParts() throws IOException {
        List<Integer> parts = partsInMib(PartSizes.DEFAULT, LARGEST_RELEASED_MIB);

        assertThat(parts.size()).isLessThanOrEqualTo(10_000);
        for (int i = 1_000; i < parts.size(); i++) {
            assertThat(parts.get(i)).isLessThanOrEqualTo(8 * (i / 1_000 + 1));
        }
    }

    @Test
    void aKnownLengthOrASetSizeGivesEqualPartsToTheEnd() throws IOException {
        for (PartSizes sizes :
                List.of(PartSizes.DEFAULT.forLength((long) LARGEST_RELEASED_MIB << 20), PartSizes.parse("44"))) {
            assertThat(partsInMib(sizes, LARGEST_RELEASED_MIB)).hasSize(10_000).containsOnly(44);
        }
    }

    /** Uploads one byte for each mebibyte, and checks that all arrive. */
    private static List<Integer> partsInMib(PartSizes sizes, int mib) throws IOException {
        byte[] content = new byte[mib];
        new Random(1).nextBytes(content);
        List<Integer> parts = new ArrayList<>();
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        S3Client s3 = (S3Client) Proxy.newProxyInstance(
                S3Client.class.getClassLoader(),
                new Class<?>[] {S3Client.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "createMultipartUpload" ->
                        CreateMultipartUploadResponse.builder().build();
                    case "uploadPart" -> {
                        RequestBody body = (RequestBody) arguments[1];
                        parts.add((int) body.contentStreamProvider().newStream().transferTo(received));
                        yield UploadPartResponse.builder().build();
                    }
                    case "completeMultipartUpload" ->
                        CompleteMultipartUploadResponse.builder().eTag("1").build();
                    case "headObject" ->
                        HeadObjectResponse.builder()
                                .contentLength((long) received.size())
                                .build();
                    default -> null;
                });
        PartSizes scaled = new PartSizes(sizes.firstBytes() >> 20, sizes.stepBytes() >> 20);
        try (Upload upload =
                new Upload(s3, "bucket", "key", "address", scaled, new Retries(1, Duration.ofMillis(1)), Map.of())) {
            upload.write(content);
            upload.complete();
        }
        assertThat(received.toByteArray()).isEqualTo(content);
        return parts;
    }

    /** A process that uploads its standard input. */
    static final class Uploader {
        private Uploader() {}

        public static void main(String[] args) throws IOException {
            try (Bucket bucket = Bucket.open(S3Location.parse(System.getenv("ASHLAR_S3_URL")), System.getenv());
                    Upload upload = bucket.upload("a.backup")) {
                System.out.println("begun");
                System.in.transferTo(upload);
            }
        }
    }
}
