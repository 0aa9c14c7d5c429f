package dev.ashlar.mvcc;

import java.io.Serial;

/**
 * A read has outgrown its reservation. The caller releases the reservation, waits until it can reserve
 * {@link #retryBytes}, and reads again.
 */
public final class NoRoomException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final long retryBytes;

    public NoRoomException(long retryBytes) {
        super(null, null, false, false);
        this.retryBytes = retryBytes;
    }

    public long retryBytes() {
        return retryBytes;
    }
}
