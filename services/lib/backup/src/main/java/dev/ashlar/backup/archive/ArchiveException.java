package dev.ashlar.backup.archive;

import java.io.IOException;
import java.util.List;

/** The archive cannot give what was asked for, and another attempt will not change that. */
public sealed class ArchiveException extends IOException {
    private static final long serialVersionUID = 1;

    public ArchiveException(String message) {
        super(message);
    }

    /** Several timelines have the target, so the user has to choose one. */
    public static final class Ambiguous extends ArchiveException {
        private static final long serialVersionUID = 1;

        private final transient List<String> timelines;

        Ambiguous(String message, List<String> timelines) {
            super(message);
            this.timelines = timelines;
        }

        public List<String> timelines() {
            return timelines;
        }
    }

    /** An object of a base is damaged or missing. An older base may still recover the target. */
    static final class OfBase extends ArchiveException {
        private static final long serialVersionUID = 1;

        OfBase(ArchiveException cause) {
            super(cause.getMessage());
        }
    }
}
