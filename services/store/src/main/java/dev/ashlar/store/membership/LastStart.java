package dev.ashlar.store.membership;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.OptionalLong;

import dev.ashlar.common.disk.DurableFile;

/**
 * The file {@code incarnation} in the data directory: the number that a coordinator assigned to the last process on
 * this disk. With it a store can start while no coordinator answers (S5):
 *
 * <ol>
 *   <li>The number is valid only in the directory where it was written. A copy of the directory has another mark, so
 *       its store has to ask a coordinator. In the original directory, the lock proves that the earlier process is
 *       gone.
 *   <li>The number is reused, never raised. If a process of the same name has registered since on another disk, every
 *       peer takes that process for the newer one.
 *   <li>A fenced process deletes the file.
 * </ol>
 *
 * <p>The disk is an older copy when the coordinators know a process of this disk with a higher number than the file
 * has. The exception is a number that could not be written: the file {@code registering} exists from the first request
 * until the new number is stored.
 *
 * <p>A store that runs without coordinators extends its log, which could hide from a later process that the disk is an
 * older copy. So {@code registering} then contains the position at which the first such run found the log.
 *
 * <p>The file is written under another name and renamed, so it is always complete. Not thread-safe.
 */
final class LastStart {
    private final Path path;
    private final Path registering;
    private final String mark;
    /** Incarnation in the file at the start; 0 when a higher one may have been assigned without being written. */
    private final long numberAtStart;

    /** @param mark tells this directory from a copy of it; empty when it is unknown, and then nothing is written */
    LastStart(Path dataDir, String mark) {
        this.path = dataDir.resolve("incarnation");
        this.registering = dataDir.resolve("registering");
        this.mark = mark;
        this.numberAtStart = Files.exists(registering) ? 0 : number(lines(path)).orElse(0);
    }

    /** Incarnation of the last process on this disk; empty when there was none, or when the directory is a copy. */
    OptionalLong incarnation() {
        List<String> lines = lines(path);
        boolean here = lines.size() == 2 && !mark.isEmpty() && lines.get(1).equals(mark);
        return here ? number(lines) : OptionalLong.empty();
    }

    /**
     * Whether the disk was an older copy at the start: a process with a higher incarnation than the file had ran on it.
     */
    boolean isOlderThan(long incarnation) {
        return numberAtStart > 0 && incarnation > numberAtStart;
    }

    /**
     * Records that a coordinator may assign a new incarnation. Must be called before the first registration request.
     */
    void beginRegistration() throws IOException {
        if (!Files.exists(registering)) {
            Files.createFile(registering);
            sync(registering.getParent());
        }
    }

    /** Records the position of the log at a start without coordinators, unless an earlier such start has done so. */
    void startsAlone(long logPosition) throws IOException {
        if (number(lines(registering)).isEmpty()) {
            DurableFile.replace(registering, (logPosition + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Whether the log ended before this position when the store began to run without coordinators. */
    boolean beganAloneBefore(long logPosition) {
        return number(lines(registering)).orElse(Long.MAX_VALUE) < logPosition;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).lines().toList();
        } catch (IOException noneOrUnreadable) {
            return List.of();
        }
    }

    private static OptionalLong number(List<String> lines) {
        return !lines.isEmpty() && lines.getFirst().matches("[1-9][0-9]{0,17}")
                ? OptionalLong.of(Long.parseLong(lines.getFirst()))
                : OptionalLong.empty();
    }

    void remember(long incarnation) throws IOException {
        if (!lines(registering).isEmpty()) {
            // First, since this works on a full disk too. The store is about to report higher positions.
            try (FileChannel channel = FileChannel.open(registering, StandardOpenOption.WRITE)) {
                channel.truncate(0).force(true);
            }
        }
        if (mark.isEmpty()) {
            return;
        }
        DurableFile.replace(path, (incarnation + "\n" + mark + "\n").getBytes(StandardCharsets.UTF_8));
        Files.deleteIfExists(registering);
    }

    /** Deletes the file: the next process on this disk has to ask a coordinator. */
    void forget() throws IOException {
        Files.deleteIfExists(path);
        sync(path.getParent());
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
