package dev.ashlar.common.backup;

import java.io.IOException;

/** A backup is incomplete, damaged, or of a newer format. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    public BackupException(String message) {
        super(message);
    }
}
