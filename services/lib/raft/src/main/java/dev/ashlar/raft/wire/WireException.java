package dev.ashlar.raft.wire;

/** Invalid data in a frame or an entry. The frame is dropped; the connection and the group continue. */
public final class WireException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WireException(String message) {
        super(message);
    }
}
