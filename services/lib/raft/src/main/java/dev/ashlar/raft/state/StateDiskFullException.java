package dev.ashlar.raft.state;

import java.io.IOException;

/**
 * The disk is full. Reads still work. {@link RocksStateMachine#endOfTurn} may be called again: the applied effects are
 * still in memory, and RocksDB accepts writes some seconds after there is space. Until then apply no further entries.
 */
public final class StateDiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    public StateDiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
