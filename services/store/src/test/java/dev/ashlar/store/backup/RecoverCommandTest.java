package dev.ashlar.store.backup;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.job.JobReport;
import dev.ashlar.backup.job.RecoverArguments;

import static org.assertj.core.api.Assertions.assertThat;

class RecoverCommandTest {
    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

    @Test
    void aMessageEscapesControlCharacters(@TempDir Path work) throws Exception {
        Path disk = Files.createDirectory(work.resolve("disk\u001b[2J\nverified"));

        int code = run(
                "recover",
                "--from",
                disk.toString(),
                work.resolve("saved.backup").toString());

        assertThat(code).isEqualTo(3);
        assertThat(messages.toString(StandardCharsets.UTF_8))
                .contains("disk\\u001b[2J\\nverified")
                .doesNotContain("\u001b", "\nverified");
    }

    @Test
    void theUsageKeepsItsLines() {
        int code = run("recover");

        assertThat(code).isEqualTo(2);
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains(RecoverArguments.USAGE);
    }

    private int run(String... words) {
        PrintStream stream = new PrintStream(messages, true, StandardCharsets.UTF_8);
        return RecoverCommand.run(words, Map.of(), stream, stream, new JobReport());
    }
}
