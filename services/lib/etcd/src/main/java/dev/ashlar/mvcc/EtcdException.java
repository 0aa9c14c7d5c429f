package dev.ashlar.mvcc;

import java.io.Serial;

/** Refusal of a request. Nothing was changed. It has no stack trace, since it is an expected error response. */
public final class EtcdException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final int QUOTED_CHARS_MAX = 100;

    private final EtcdError error;

    EtcdException(EtcdError error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    /**
     * Quotes a client's text for a message: at most {@value #QUOTED_CHARS_MAX} characters, without control characters.
     */
    public static String quoted(String text) {
        String start = text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
        return "'" + start.replaceAll("\\p{Cc}", "?") + "'";
    }

    public EtcdError error() {
        return error;
    }
}
