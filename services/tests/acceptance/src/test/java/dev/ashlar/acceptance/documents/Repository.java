package dev.ashlar.acceptance.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of the repository that the tests of this package read. */
final class Repository {
    static final Path ROOT = root();

    private Repository() {}

    /** All files below a directory with this ending, sorted. */
    static List<Path> files(String directory, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    private static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(directory.resolve("gitops"))) {
            directory = directory.getParent();
        }
        return directory;
    }
}
