package dev.ashlar.common.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Operations on whole directory trees. */
public final class FileTree {
    private FileTree() {}

    /**
     * Deletes a tree without following links. On return the tree does not exist, whether it existed before or not.
     * Another thread may delete it concurrently, since unused files are often deleted in the background.
     *
     * @throws IOException when a file cannot be deleted; the others may or may not be deleted
     */
    public static void delete(Path root) throws IOException {
        while (Files.exists(root)) {
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            } catch (NoSuchFileException fasterOther) {
                continue;
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e.getCause();
                }
            }
        }
    }
}
