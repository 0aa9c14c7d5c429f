package dev.ashlar.cli;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/ashlar} with a JDK and a jar that only look like ones. */
@DisabledOnOs(OS.WINDOWS)
class StartScriptTest {
    @TempDir
    Path home;

    @Test
    void aCacheThatCannotBeWrittenEndsNoCommand() throws Exception {
        Path repository = Path.of("").toAbsolutePath().resolve("../../..").normalize();
        program("bin/ashlar", Files.readString(repository.resolve("bin/ashlar")));
        program("bin/find-jdk", "#!/bin/sh\necho '" + home + "/jdk'\n");
        program("jdk/bin/java", "#!/bin/sh\necho started\n");
        program("programs/rm", "#!/bin/sh\necho 'rm: Read-only file system' >&2\nexit 1\n");
        Path left = Files.createDirectories(home.resolve("services/tools/cli/target/ashlar-jdk.aot.new"));
        Files.createFile(home.resolve("services/tools/cli/target/ashlar.jar"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minusSeconds(3_600)));

        ProcessBuilder command = new ProcessBuilder(home.resolve("bin/ashlar").toString(), "version");
        command.environment().merge("PATH", home + "/programs", (path, first) -> first + ":" + path);
        Process process = command.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("started\n");
        assertThat(process.waitFor()).isZero();
    }

    private void program(String name, String text) throws Exception {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
