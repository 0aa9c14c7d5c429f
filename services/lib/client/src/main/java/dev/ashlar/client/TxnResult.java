package dev.ashlar.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a transaction.
 *
 * @param succeeded whether every comparison held
 * @param steps the results of the steps that ran, in their order
 * @param revision the revision of the shard or keyspace after the transaction
 */
public record TxnResult(boolean succeeded, List<Step> steps, long revision) {
    /** The result of one step. */
    public sealed interface Step {
        String key();
    }

    /** The result of a put. */
    public record Put(String key, long revision, boolean created) implements Step {}

    /** The result of a read; {@code entry} is empty if the key does not exist. */
    public record Got(String key, Optional<Entry> entry) implements Step {}

    /** The result of a deletion; {@code revision} is empty if the key did not exist. */
    public record Deleted(String key, OptionalLong revision) implements Step {}

    /** Returns the entry that a step has read, or empty if the key does not exist or was not read. */
    public Optional<Entry> entry(String key) {
        return steps.stream()
                .filter(step -> step instanceof Got && step.key().equals(key))
                .flatMap(step -> ((Got) step).entry().stream())
                .findFirst();
    }
}
