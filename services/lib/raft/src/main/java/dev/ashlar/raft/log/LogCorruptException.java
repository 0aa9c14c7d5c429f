package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** Bytes of the log that were durable are missing or have changed. Nothing on the disk was modified. */
public final class LogCorruptException extends IOException {
    private static final String ADVICE = "Nothing was changed. Keep a copy of this directory for analysis. Then either"
            + " restore the file from a good copy, or, if the other replicas of its groups are healthy, move the whole"
            + " data directory away: the process then starts with a new disk id, and its replicas are rebuilt from the"
            + " others.";

    private LogCorruptException(String message) {
        super(message);
    }

    static LogCorruptException at(Path file, long offset, String what) {
        return new LogCorruptException(
                "The write-ahead log is damaged: " + file + ", offset " + offset + ": " + what + ". " + ADVICE);
    }

    static LogCorruptException of(Path file, long offset, int group, String what) {
        return at(file, offset, "group " + group + ": " + what);
    }
}
