package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.launch.Programs;

/**
 * The last release, as {@code bin/build-release} builds it from the git history.
 *
 * @param version what its processes report
 */
record Release(String version) {
    /** Commit 94feb822, with data format 4. */
    static final Release LAST = new Release("0.7.0");

    private static final String VARIABLE = "ASHLAR_LAST_RELEASE";
    private static final String CLI_TARGET = "services/tools/cli/target";

    /** Its store and its coordinator. */
    Programs services() {
        return new Programs(home());
    }

    /** The runnable jar of its command line. The manifest puts the client on the class path. */
    Path commandLine() {
        return home().resolve(CLI_TARGET, "ashlar.jar");
    }

    /** Runs its command line. */
    Ran run(List<String> arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                Programs.java().toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                commandLine().toString()));
        words.addAll(arguments);
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ran(process.waitFor(), output);
    }

    /** The root of its checkout. */
    Path home() {
        String folder = System.getenv().getOrDefault(VARIABLE, "");
        if (folder.isEmpty() || !Files.isDirectory(Path.of(folder, CLI_TARGET))) {
            throw new IllegalStateException(VARIABLE + "='" + folder + "' names no build of release " + version
                    + ". Run `make test SUITE=release`, or set it to the folder that bin/build-release prints.");
        }
        return Path.of(folder).toAbsolutePath();
    }
}
