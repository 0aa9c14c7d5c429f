package dev.ashlar.client.error;

/** Thrown when no store can be reached. Nothing was changed. */
public final class UnreachableException extends AshlarException {
    private static final long serialVersionUID = 1;

    private final boolean untrusted;

    /** @param untrusted see {@link #untrusted} */
    public UnreachableException(String detail, boolean untrusted) {
        super("unreachable", 0, detail);
        this.untrusted = untrusted;
    }

    /** Returns whether a server presented a certificate from a CA that the client does not trust. */
    public boolean untrusted() {
        return untrusted;
    }
}
