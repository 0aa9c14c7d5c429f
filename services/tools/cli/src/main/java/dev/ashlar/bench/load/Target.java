package dev.ashlar.bench.load;

/** A cluster to benchmark, together with the protocol used to reach it. */
public interface Target extends AutoCloseable {
    /** The name of the benchmarked system in reports, such as {@code ashlar} or {@code etcd-grpc}. */
    String name();

    /**
     * Precomputes the requests for these keys and values. Called once per benchmark run, before {@link #lane}.
     *
     * @throws IllegalArgumentException when this target does not support the workload
     */
    void prepare(Payload payload, LoadSpec spec);

    /**
     * Number of sequential requests that make up one benchmark operation, such as two to acquire and release a lock.
     * Valid after {@link #prepare}.
     */
    default int steps() {
        return 1;
    }

    /**
     * Creates the object through which an event loop sends requests to the benchmarked cluster. Called once per loop
     * and benchmark run; only that loop's thread may use the result.
     */
    Lane lane(Loop loop);

    /** Stops the target's background threads, such as one that refreshes the shard map. */
    @Override
    default void close() {}

    /** Sends the benchmark requests of one event loop, and manages that loop's connections to the servers. */
    interface Lane {
        /**
         * Sends the next request of {@code client}'s operation, and reports the result, even an I/O error, by calling
         * {@link Loop#completed} exactly once. A success must not be reported before this method returns: the loop
         * would immediately submit the next request, and recurse without bound.
         */
        void submit(Client client);
    }
}
