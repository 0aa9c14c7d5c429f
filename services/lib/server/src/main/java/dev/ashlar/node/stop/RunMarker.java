package dev.ashlar.node.stop;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import org.jboss.logging.Logger;

/**
 * The file {@code running} in a data directory, by which a process learns that its predecessor crashed: a planned stop
 * removes it. The file is only diagnostic, so a failure to write it is not fatal. Older versions ignore it.
 */
public final class RunMarker {
    private static final Logger LOG = Logger.getLogger(RunMarker.class);
    private static final int BYTES_MAX = 1_000;

    private final Path file;
    private final String process;
    private final String crash;

    /**
     * Detects whether the previous process crashed, by reading the file {@code running}, which a clean shutdown
     * deletes. Then writes that file for this process. The caller must hold the data directory's lock.
     */
    public RunMarker(Path directory, String version) {
        this.file = directory.resolve("running");
        this.process = "the process of version " + version + " that started at "
                + Instant.now().truncatedTo(ChronoUnit.SECONDS);
        this.crash = read(file);
        if (!crash.isEmpty()) {
            LOG.warnf("no planned stop before this start: %s", crash);
        }
        write(process + " was killed, crashed or lost power");
    }

    /** Describes how the previous process in this data directory crashed; empty after a clean shutdown. */
    public String crash() {
        return crash;
    }

    /** Saves the reason for a fatal error in the data directory, so that the next start can report it. */
    public void failed(String why) {
        write(process + " exited: " + why);
    }

    /** Deletes the marker file on a clean shutdown, so that the next start does not report a crash. */
    public void stopped() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warnf("cannot remove %s; the next start will report a crash: %s", file, failed.getMessage());
        }
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).trim();
            // The file "running" is written at startup and deleted by a clean shutdown, so finding it means a crash.
            // That holds even if it is empty: a full disk or a power cut can lose the message in it.
            return text.isEmpty() ? "the previous process was killed, crashed or lost power" : text;
        } catch (NoSuchFileException planned) {
            return "";
        } catch (IOException unreadable) {
            LOG.warnf("cannot read %s: %s", file, unreadable.getMessage());
            return "";
        }
    }

    private void write(String text) {
        try {
            Files.writeString(file, text + "\n");
        } catch (IOException full) {
            LOG.infof("cannot write %s; a crash of this process may go unreported: %s", file, full.getMessage());
        }
    }
}
