package dev.ashlar.launch;

/** A program is missing; the message says which, and what builds it. */
public final class NotBuiltException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotBuiltException(String message) {
        super(message, null, false, false);
    }
}
