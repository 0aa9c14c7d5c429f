package dev.ashlar.client.error;

import java.util.OptionalLong;

/**
 * Thrown when the condition of a write does not hold ({@code revision_mismatch}, {@code exists}). Nothing was changed.
 */
public final class PreconditionFailedException extends AshlarException {
    private static final long serialVersionUID = 1;

    private final long currentRevision;

    /** @param currentRevision the revision of the key, or -1 when there is no such key */
    public PreconditionFailedException(String code, int status, String detail, long currentRevision) {
        super(code, status, detail);
        this.currentRevision = currentRevision;
    }

    /** Returns the revision of the key, or empty if the key does not exist. */
    public OptionalLong currentRevision() {
        return currentRevision < 0 ? OptionalLong.empty() : OptionalLong.of(currentRevision);
    }
}
