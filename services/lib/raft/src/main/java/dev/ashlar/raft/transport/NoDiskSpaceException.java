package dev.ashlar.raft.transport;

import java.io.IOException;

/** The rest of a snapshot would leave too little free disk space. */
public final class NoDiskSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    private final long neededBytes;

    /** @param neededBytes see {@link #neededBytes()} */
    public NoDiskSpaceException(long neededBytes) {
        super("at least " + neededBytes + " bytes must be free on this disk");
        this.neededBytes = neededBytes;
    }

    /**
     * Free disk space that the snapshot needs before it starts, in bytes. Covers the stream up to the failure; the rest
     * may need more.
     */
    public long neededBytes() {
        return neededBytes;
    }
}
