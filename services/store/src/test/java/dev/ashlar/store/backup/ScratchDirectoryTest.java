package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.ExcludedKeyspaces;

import static org.assertj.core.api.Assertions.assertThat;

class ScratchDirectoryTest {
    @Test
    void sigtermLeavesNeitherTheDataNorAPartOfTheFile(@TempDir Path directory) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Recovering.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        try {
            List<String> output = process.inputReader(StandardCharsets.UTF_8)
                    .lines()
                    .takeWhile(line -> !line.equals("begun"))
                    .toList();
            assertThat(directory.toFile().list()).as("%s", output).hasSize(2);

            process.toHandle().destroy();
            process.waitFor();

            assertThat(directory).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }

    /** A process that stays in the middle of a recovery. */
    static final class Recovering {
        private Recovering() {}

        public static void main(String[] args) throws IOException {
            try (ScratchDirectory scratch = new ScratchDirectory(Path.of(args[0]))) {
                var unused = BackupOutput.write(
                        Path.of(args[0], "file"),
                        new BackupHeader("c", 0, "test", 1),
                        new BackupOutput.Form(ExcludedKeyspaces.NONE, false),
                        _ -> {},
                        _ -> {
                            Files.writeString(scratch.resolve("state"), "data");
                            System.out.println("begun");
                            System.in.transferTo(OutputStream.nullOutputStream());
                        });
            }
        }
    }
}
