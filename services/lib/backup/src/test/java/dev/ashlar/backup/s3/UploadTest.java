package dev.ashlar.backup.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.backup.FakeS3;

import static org.assertj.core.api.Assertions.assertThat;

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
