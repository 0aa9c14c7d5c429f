package dev.ashlar.raft.log;

import java.io.IOException;

/**
 * The disk has no space for more entries. Nothing was appended. {@link SharedLog#full()} shows when the log accepts
 * entries again.
 */
public final class LogFullException extends IOException {
    public LogFullException(String message) {
        super(message);
    }
}
