package dev.ashlar.bench.load;

/** A cluster to benchmark, together with the protocol used to reach it. */
public interface Target extends AutoCloseable {
    /** The name in reports, e.g. {@code ashlar} or {@code etcd-grpc}. */
    String name();

    /**
     * Precomputes the requests for these keys and values. Called once per benchmark run, before {@link #lane}.
     *
     * @throws IllegalArgumentException when this target does not support the workload
     */
    void prepare(Payload payload, LoadSpec spec);

    /** Number of sequential requests per operation; see {@link Client#step}. Valid after {@link #prepare}. */
    default int steps() {
        return 1;
    }

    /**
     * Creates the sender for one event loop's operations. Called once per loop and run; the result is confined to that
     * loop's thread.
     */
    Lane lane(Loop loop);

    /** Stops the target's background threads, such as one that refreshes the shard map. */
    @Override
    default void close() {}

    /** Sends the operations of one event loop over its connections. */
    interface Lane {
        /**
         * Sends the next request of {@code client}'s operation. I/O errors are not thrown: {@link Loop#completed} is
         * always called exactly once. It may be called synchronously only for a failure, since a success would start
         * the next operation and recurse without bound.
         */
        void submit(Client client);
    }
}
