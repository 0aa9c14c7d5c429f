package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directory that receives the files of a snapshot. Complete
 * {@linkplain dev.ashlar.raft.SnapshotFiles#isImmutable immutable} files stay when a stream ends early, and when the
 * received snapshot is outdated. The next stream into the same directory skips them if it has the same origin. A large
 * state thus arrives eventually, even under writes and over an unreliable network.
 *
 * <p>Used by one stream at a time. Whoever starts a stream must know that the last one has ended.
 */
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);

    /** Verifies the content of a received file. Any thread. */
    public interface Verifier {
        void verify(Path file) throws IOException;
    }

    private final Path path;
    private final Verifier verifier;
    /** Names and lengths of the files that may stay. */
    private final Map<String, Long> immutable = new HashMap<>();

    private long origin;
    private boolean begun;

    /** For files that their reader verifies. */
    SnapshotDirectory(Path path) {
        this(path, _ -> {});
    }

    /** @param path an empty directory */
    public SnapshotDirectory(Path path, Verifier verifier) {
        this.path = path;
        this.verifier = verifier;
    }

    /** Verifies a complete file, before it counts as received. */
    void verify(String name) throws IOException {
        verifier.verify(path.resolve(name));
    }

    public Path path() {
        return path;
    }

    /** The files that the next stream may skip. */
    HeldFiles held() {
        return new HeldFiles(origin, Set.copyOf(immutable.keySet()));
    }

    /** Prepares the directory for a stream. */
    void begin() throws IOException {
        if (begun) {
            deleteAllBut(immutable.keySet());
            return;
        }
        try (Stream<Path> present = Files.list(path)) {
            if (present.findAny().isPresent()) {
                throw new IOException(path + " is not empty");
            }
        }
        begun = true;
    }

    /** Sets the origin of the files that follow. Deletes files of another origin, which are useless. */
    void from(long newOrigin) throws IOException {
        if (newOrigin != origin) {
            immutable.clear();
            deleteAllBut(Set.of());
            origin = newOrigin;
        }
    }

    /** Adds a complete file that is the same in every snapshot of this origin. */
    void addImmutable(String name, long bytes) {
        immutable.put(name, bytes);
    }

    /** Whether the directory has a file with this name and length. */
    boolean has(String name, long bytes) {
        return Long.valueOf(bytes).equals(immutable.get(name));
    }

    /** Deletes all files that do not belong to the arriving snapshot. */
    void keepOnly(Set<String> names) throws IOException {
        immutable.keySet().retainAll(names);
        deleteAllBut(names);
    }

    /** Deletes incomplete files after a stream has ended early. Failures are only logged. */
    void keepImmutable() {
        tidy(immutable.keySet());
    }

    /** Deletes all files. Failures are only logged. */
    void clear() {
        immutable.clear();
        tidy(Set.of());
    }

    private void tidy(Set<String> names) {
        try {
            deleteAllBut(names);
        } catch (IOException e) {
            LOG.warn("cannot empty {}", path, e);
        }
    }

    private void deleteAllBut(Set<String> names) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                if (!names.contains(file.getFileName().toString())) {
                    Files.delete(file);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
