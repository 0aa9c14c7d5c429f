package dev.ashlar.acceptance.release;

import java.nio.file.Files;
import java.nio.file.Path;

import dev.ashlar.launch.Programs;

/** The last release, as {@code bin/build-release} builds it from the git history. */
record LastRelease(Path home) {
    /** Its version. {@link LastReleaseTest} compares this with what the built processes report. */
    static final String VERSION = "0.1.0";

    private static final String VARIABLE = "ASHLAR_LAST_RELEASE";

    /** The build in the folder that the variable {@value #VARIABLE} names. */
    static LastRelease find() {
        String folder = System.getenv().getOrDefault(VARIABLE, "");
        LastRelease release = new LastRelease(Path.of(folder).toAbsolutePath());
        if (folder.isEmpty() || !Files.isRegularFile(release.commandLine())) {
            throw new IllegalStateException(VARIABLE + "='" + folder + "' names no build of the last release."
                    + " Run `make test SUITE=release`, or set it to the folder that bin/build-release prints.");
        }
        return release;
    }

    /** Its store and its coordinator. */
    Programs services() {
        return new Programs(home);
    }

    /** The runnable jar of its command line. The manifest puts the client on the class path. */
    Path commandLine() {
        return home.resolve("services/cli/target/ashlar.jar");
    }
}
