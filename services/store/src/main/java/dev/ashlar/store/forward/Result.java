package dev.ashlar.store.forward;

/** End of a request for a shard's leader. */
public sealed interface Result<R> {
    /**
     * The request was executed. Its value may be a refusal, such as a condition that did not hold.
     *
     * @param store name of the store that executed it
     */
    record Served<R>(R value, String store) implements Result<R> {}

    /** The request was not executed, or its outcome is unknown. */
    record Failed<R>(Failure failure) implements Result<R> {}
}
