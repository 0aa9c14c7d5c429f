package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import static dev.ashlar.acceptance.commits.Programs.ok;

/** Saved copies of a test's two repositories, so that a setup which many tests share runs once in a JVM. */
final class Snapshots {
    private static final Map<String, Path> SAVED = new HashMap<>();
    private static final Path FOLDER = temporaryFolder();

    /** Steps that create or change {@code clone} and {@code origin.git}, and leave no absolute path in them. */
    interface Setup {
        void run() throws Exception;
    }

    private Snapshots() {}

    /** Runs the setup if its name is new. Otherwise replaces both repositories by copies of the first run's result. */
    static synchronized void setUp(Path directory, String name, Setup setup) throws Exception {
        Path saved = SAVED.get(name);
        if (saved == null) {
            setup.run();
            saved = Files.createTempDirectory(FOLDER, "snapshot");
            ok(directory, "cp", "-R", "-P", "clone", "origin.git", saved.toString());
            SAVED.put(name, saved);
        } else {
            ok(directory, "sh", "-c", "rm -rf clone origin.git && cp -R -P \"$0\"/* .", saved.toString());
        }
    }

    private static Path temporaryFolder() {
        try {
            Path folder = Files.createTempDirectory("ashlar-snapshots");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path folder) {
        try {
            ok(folder.getParent(), "rm", "-rf", folder.toString());
        } catch (Exception e) {
            System.err.println("cannot delete " + folder + ": " + e);
        }
    }
}
