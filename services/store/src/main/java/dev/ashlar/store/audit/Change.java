package dev.ashlar.store.audit;

import com.google.protobuf.ByteString;

/** A change that a client's write has made, or may have made. Holds no value. */
public sealed interface Change {
    /** In place of a revision or a count, when the outcome of the write is unknown. */
    long UNKNOWN = -1;

    /** @param lease the lease to which the put attaches its key; 0 for none */
    record Put(ByteString key, long lease, long revision) implements Change {}

    record Deletion(ByteString key, long revision) implements Change {}

    record RangeDeletion(KeySpan keys, long deleted, long revision) implements Change {}

    /** The end of a lease, which deletes its keys. */
    record Revocation(long lease, long revision) implements Change {}
}
