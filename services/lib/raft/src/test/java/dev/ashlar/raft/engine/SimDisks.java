package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** Folder for the files of simulated stores. Their syncs are simulated, so {@code make} puts it in memory. */
final class SimDisks implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
        return newFolder();
    }

    static Path newFolder() throws IOException {
        String parent = System.getProperty("sim.dir", System.getProperty("java.io.tmpdir"));
        return Files.createTempDirectory(Path.of(parent), "ashlar-sim-");
    }
}
