package dev.ashlar.cli.dev;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** The output file of a process: its last lines for a message, and a bound on what earlier runs leave behind. */
final class LogTail {
    private static final int TAIL_BYTES_MAX = 64 << 10;
    /** What both services log when a setting or a disk keeps them from starting. */
    private static final String REASON = "does not start";

    private static final int REASON_LINES = 3;
    private static final long KEPT_BYTES_MAX = 16L << 20;

    private LogTail() {}

    /**
     * The lines behind a position that say why a process ended: from the last one with {@value #REASON}, or the last ones
     * that are not empty. None when the file cannot be read.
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

    /** Before a start: a file that has grown large becomes {@code .1}, in place of an older one. */
    static void rotate(Path log) throws IOException {
        if (Files.exists(log) && Files.size(log) > KEPT_BYTES_MAX) {
            Files.move(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
