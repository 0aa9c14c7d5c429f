package dev.ashlar.common.syntax;

/** A command line that cannot be understood: nothing was done. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Syntax syntax;

    public UsageException(Syntax syntax, String message) {
        super(message, null, false, false);
        this.syntax = syntax;
    }

    /** The syntax of the command that the user tried to run. */
    public Syntax syntax() {
        return syntax;
    }
}
