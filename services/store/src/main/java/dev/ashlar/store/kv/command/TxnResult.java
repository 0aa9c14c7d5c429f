package dev.ashlar.store.kv.command;

import java.util.Optional;

import dev.ashlar.store.kv.row.Item;

/** Result of one step of a transaction. */
public sealed interface TxnResult {
    /** The key was read; {@code item} is empty when there is no such key. */
    record Got(Optional<Item> item) implements TxnResult {}

    /** The key was written at this revision; {@code created} when it did not exist before. */
    record Written(long revision, boolean created) implements TxnResult {}

    /** The mutation of this revision deleted the key; 0 when there was no such key. */
    record Deleted(long revision) implements TxnResult {}
}
