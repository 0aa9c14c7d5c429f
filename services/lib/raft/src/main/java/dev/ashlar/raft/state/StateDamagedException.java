package dev.ashlar.raft.state;

import java.io.IOException;

/**
 * The files of a state are damaged, or do not match the log. They cannot be repaired: the replica must be rebuilt from
 * the others.
 */
public final class StateDamagedException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message what is wrong */
    public StateDamagedException(String message) {
        super(message);
    }

    StateDamagedException(String message, Throwable cause) {
        super(message, cause);
    }
}
