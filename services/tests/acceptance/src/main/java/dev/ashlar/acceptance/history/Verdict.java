package dev.ashlar.acceptance.history;

/** Result of the check of a key. */
public sealed interface Verdict {
    /** The key is linearizable: some order explains every answer. */
    record Linearizable() implements Verdict {}

    /** No order explains every answer; {@code explanation} shows how far the best attempt came. */
    record Violation(String explanation) implements Verdict {}

    /**
     * The search was given up after this number of configurations. This does not prove that the key is linearizable.
     */
    record Undecided(long configurations) implements Verdict {}
}
