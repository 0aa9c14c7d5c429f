package dev.ashlar.backup.restore;

/** A restore cannot go on, and trying again will not help. The message says what was changed and what to do. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RefusedException(String why) {
        super(why);
    }
}
