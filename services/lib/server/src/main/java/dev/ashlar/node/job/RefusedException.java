package dev.ashlar.node.job;

/** A failure of a restore that a retry cannot fix. */
final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    RefusedException(String why) {
        super(why);
    }
}
