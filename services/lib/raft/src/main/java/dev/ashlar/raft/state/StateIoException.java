package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * An I/O error that says nothing against the stored data, such as a failed sync or too many open files. After a failed
 * write, the state is usable again once it is reopened from its last flush.
 */
public final class StateIoException extends IOException {
    private static final long serialVersionUID = 1;

    public StateIoException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether a failure comes from the environment, and not from the data: it may not recur after a restart. */
    public static boolean isTransient(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StateIoException
                    || cause instanceof StateDiskFullException
                    || cause instanceof FileSystemException) {
                return true;
            }
        }
        return false;
    }
}
