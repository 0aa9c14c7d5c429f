package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Search of the logs for errors that no test may cause, whatever it breaks: missing classes, methods or libraries (in a
 * native executable a sign of missing metadata), running out of memory, and leaked buffers.
 */
public final class LogCheck {
    private static final List<String> FORBIDDEN = List.of(
            "MissingReflectionRegistration",
            "MissingJNIRegistration",
            "MissingResourceRegistration",
            "MissingForeignRegistration",
            "UnsupportedFeatureError",
            "UnsatisfiedLinkError",
            "NoClassDefFoundError",
            "ClassNotFoundException",
            "NoSuchMethod",
            "NoSuchField",
            "ExceptionInInitializerError",
            "InvalidDefinitionException",
            "OutOfMemoryError",
            "LEAK: ",
            "SubstrateSegfaultHandler",
            "A fatal error has been detected");
    /**
     * Prefix of a stack frame. Only the first line of a stack trace names a thrown error: the JVM also creates errors
     * that it never throws, and thread dumps contain them.
     */
    private static final String FRAME = "\tat ";

    private static final int SHOWN_MAX = 20;

    private LogCheck() {}

    /**
     * Throws an error with the lines found, at most {@value #SHOWN_MAX}. A log that does not exist counts as empty.
     */
    public static void check(List<Path> logs) {
        List<String> found = logs.stream()
                .flatMap(log -> forbidden(log).stream())
                .limit(SHOWN_MAX)
                .toList();
        if (!found.isEmpty()) {
            throw new AssertionError("a log has what no run may bring about:\n" + String.join("\n", found));
        }
    }

    private static List<String> forbidden(Path log) {
        if (!Files.exists(log)) {
            return List.of();
        }
        // A killed process may leave an incomplete UTF-8 character.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> !line.startsWith(FRAME))
                    .filter(line -> FORBIDDEN.stream().anyMatch(line::contains))
                    .map(line -> log.getFileName() + ": " + line)
                    .limit(SHOWN_MAX)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
