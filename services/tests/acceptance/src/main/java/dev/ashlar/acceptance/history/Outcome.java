package dev.ashlar.acceptance.history;

/** The outcome of a call, as the client knows it. */
public sealed interface Outcome {
    /** The put took effect; {@code created} means that the key did not exist before. */
    record Written(long revision, boolean created) implements Outcome {}

    /** The delete took effect. */
    record Deleted(long revision) implements Outcome {}

    /**
     * The answer to the put was lost, but a read saw its value at this revision. Created by the checker, never
     * recorded.
     */
    record Seen(long revision) implements Outcome {}

    /** A read returned this value and revision. */
    record Found(long value, long revision) implements Outcome {}

    /** The key does not exist: the outcome of a read, of a delete, or of a condition on a revision. */
    record Absent() implements Outcome {}

    /** The condition of a write failed; the key is at this revision. */
    record Mismatch(long currentRevision) implements Outcome {}

    /** The store reports that nothing was changed, or no store was reached. */
    record Failed() implements Outcome {}

    /**
     * No answer, or one that leaves the outcome open: a write may have taken effect, or may still do so at any time.
     */
    record Unknown() implements Outcome {}
}
