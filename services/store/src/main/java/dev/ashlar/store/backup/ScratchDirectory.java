package dev.ashlar.store.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.ashlar.common.disk.FileTree;

/** The temporary directory of a recovery. It has a copy of all data, so SIGINT and SIGTERM delete it too. */
final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread atExit = new Thread(this::deleteAtExit, "delete-scratch");

    ScratchDirectory(Path parent) throws IOException {
        path = Files.createTempDirectory(parent, "recover-");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Path resolve(String name) {
        return path.resolve(name);
    }

    private synchronized void deleteAtExit() {
        try {
            // The recovery is still running, and cannot add files to a directory that has another name.
            while (Files.exists(path)) {
                FileTree.delete(Files.move(path, path.resolveSibling(path.getFileName() + ".deleted")));
            }
        } catch (IOException failed) {
            System.err.println("recover: delete " + path + "* by hand, since it has a copy of the data: " + failed);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        FileTree.delete(path);
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The hook has started, and finds nothing to delete.
        }
    }
}
