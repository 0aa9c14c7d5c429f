package dev.ashlar.launch;

/** Thrown when a jar or executable is missing. The message names it, and the command that builds it. */
public final class NotBuiltException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotBuiltException(String message) {
        super(message, null, false, false);
    }
}
