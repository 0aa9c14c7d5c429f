package dev.ashlar.backup.archive;

import java.io.IOException;

/** The archive cannot give what was asked for, and another attempt will not change that. */
public final class ArchiveException extends IOException {
    private static final long serialVersionUID = 1;

    public ArchiveException(String message) {
        super(message);
    }
}
