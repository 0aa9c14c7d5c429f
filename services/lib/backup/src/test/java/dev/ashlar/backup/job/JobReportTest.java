package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class JobReportTest {
    private final JobReport report = new JobReport();

    @TempDir
    Path directory;

    @Test
    void aReportIsOneLineOfJsonWhateverTheNameOfItsFile() throws IOException {
        Path message = Files.writeString(directory.resolve("message"), "x".repeat(200));
        report.verified(Path.of("/backup/a\"\n.backup"), "with 2 keys");

        report.writeTo(message);

        assertThat(message).content().isEqualTo("""
                {"result":"verified","file":"/backup/a\\"\\n.backup","summary":"with 2 keys"}""");
    }

    @Test
    void outsideKubernetesNoFileIsCreated() {
        report.restored();

        report.writeTo(directory.resolve("message"));

        assertThat(directory).isEmptyDirectory();
    }
}
