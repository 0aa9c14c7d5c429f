package dev.ashlar.acceptance.history;

/** A request of a client. Every put of a history writes a different value, so that a read shows which put it saw. */
public sealed interface Call {
    /** A put without a condition. */
    record Put(long value) implements Call {}

    /** A put on the condition that the key is at a revision. */
    record PutAt(long value, long expectedRevision) implements Call {}

    /** A put on the condition that the key does not exist. */
    record Create(long value) implements Call {}

    /** A linearizable read. */
    record Get() implements Call {}

    /** A delete without a condition. */
    record Delete() implements Call {}

    /** A delete on the condition that the key is at a revision. */
    record DeleteAt(long expectedRevision) implements Call {}

    /** Whether the call may change the key. */
    default boolean isWrite() {
        return !(this instanceof Get);
    }
}
