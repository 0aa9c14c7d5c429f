package dev.ashlar.cli.dev;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Reads the last lines of a process's log for error messages, and rotates large logs. */
final class LogTail {
    private static final int TAIL_BYTES_MAX = 64 << 10;
    /** Text that identifies a server's fatal startup error in its log, such as a bad setting or an unusable disk. */
    private static final String REASON = "does not start";

    private static final int REASON_LINES = 3;
    private static final long KEPT_BYTES_MAX = 16L << 20;

    private LogTail() {}

    /**
     * Returns the log lines that explain why a server exited, reading only after byte offset {@code from}. These are
     * its last fatal startup error, recognized by the words "does not start", or else the last non-blank lines. Empty
     * if the file cannot be read.
     */
    static List<String> of(Path log, long from, int lines) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            int length = (int) Math.min(TAIL_BYTES_MAX, Math.max(0, file.length() - from));
            byte[] tail = new byte[length];
            file.seek(file.length() - length);
            file.readFully(tail);
            List<String> all = new String(tail, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            int reason = all.size() - 1;
            while (reason >= 0 && !all.get(reason).contains(REASON)) {
                reason--;
            }
            return reason < 0
                    ? all.subList(Math.max(0, all.size() - lines), all.size())
                    : all.subList(reason, Math.min(all.size(), reason + REASON_LINES));
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /** Renames a large log to {@code NAME.1}, replacing an older one. Called before the process starts. */
    static void rotate(Path log) throws IOException {
        if (Files.exists(log) && Files.size(log) > KEPT_BYTES_MAX) {
            Files.move(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
