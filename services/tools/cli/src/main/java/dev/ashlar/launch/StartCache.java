package dev.ashlar.launch;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ahead-of-time cache of the JVM for one service (JEP 483), which {@link StartCacheRecorder} makes after a build.
 *
 * <p>A cache works only with the JVM's built-in class loader. Quarkus's runnable jar installs its own class loader, so
 * a process with a cache is started with an explicit class path instead of {@code -jar}. A JVM ignores a cache that a
 * different JVM build has made.
 *
 * @param jar the runnable jar of the service
 */
record StartCache(Service service, Path jar) {
    Path file() {
        return jar.getParent().resolveSibling("start.aot");
    }

    /** Whether the JVM's ahead-of-time cache file exists and is newer than the service's jar. */
    boolean isFresh() {
        return file().toFile().lastModified() > jar.toFile().lastModified();
    }

    /**
     * The {@code java} arguments that start the service: with the ahead-of-time cache if that is newer than the
     * service's jar, otherwise with a plain {@code -jar}.
     */
    List<String> arguments() {
        return isFresh() ? withClassPath("-XX:AOTCache=" + file()) : List.of("-jar", jar.toString());
    }

    /** The {@code java} arguments that start the service and make the JVM write an ahead-of-time cache on exit. */
    List<String> recordingArguments(Path output) {
        return withClassPath("-XX:AOTCacheOutput=" + output);
    }

    private List<String> withClassPath(String cacheOption) {
        List<String> arguments = new ArrayList<>(List.of(cacheOption));
        arguments.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
        arguments.addAll(List.of("-cp", classPath(), mainClass()));
        return arguments;
    }

    private String mainClass() {
        return switch (service) {
            case STORE -> "dev.ashlar.store.lifecycle.StoreMain";
            case COORDINATOR -> "dev.ashlar.coordinator.boot.CoordinatorMain";
        };
    }

    /** Builds the class path. Quarkus's generated and transformed classes come before the classes that they replace. */
    private String classPath() {
        return Stream.of("quarkus", "app", "lib/boot", "lib/main")
                .flatMap(directory -> jars(jar.resolveSibling(directory)).stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static List<Path> jars(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
