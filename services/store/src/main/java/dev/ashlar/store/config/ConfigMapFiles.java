package dev.ashlar.store.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a mounted ConfigMap. */
public final class ConfigMapFiles {
    private ConfigMapFiles() {}

    /** The contents of the files by their names. */
    public static Map<String, String> read(Path directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        if (Files.isDirectory(directory)) {
            // Kubernetes keeps the files in directories whose names begin with a dot.
            try (Stream<Path> all = Files.list(directory).filter(Files::isRegularFile)) {
                for (Path file : all.toList()) {
                    files.put(
                            file.getFileName().toString(),
                            Files.readString(file).strip());
                }
            }
        }
        return files;
    }
}
