package dev.ashlar.access.token;

/** Thrown for an unreadable or invalid token file. The message locates the error, and never quotes a token. */
public final class BadTokenFileException extends Exception {
    private static final long serialVersionUID = 1;

    BadTokenFileException(String message) {
        super(message, null, false, false);
    }
}
