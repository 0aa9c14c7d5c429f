package dev.ashlar.common.disk;

/** The process cannot start. The message tells the operator the reason and the remedy. Has no stack trace. */
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StartRefusedException(String message) {
        super(message, null, false, false);
    }
}
