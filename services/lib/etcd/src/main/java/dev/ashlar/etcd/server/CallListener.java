package dev.ashlar.etcd.server;

import java.util.Optional;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.mvcc.EtcdError;

/** Receiver of the begin and the end of every call on etcd's port, by gRPC or JSON. Runs on the event loop of the call. */
public interface CallListener {
    CallListener NONE = (call, error, elapsedNanos) -> {};

    /** The keyspace and the method of a call are known, and its body is about to be read. */
    default void began(Call call) {}

    /** The listener for the requests that a call sends to the leader. Runs right after {@link #began}. */
    default Caller.Listener requestListener(Call call) {
        return Caller.Listener.NONE;
    }

    /**
     * Runs exactly once for each call, also for one that was refused before {@link #began}. A unary call that its client has
     * given up ends when its work does, so a change that was applied counts as a success.
     *
     * @param error empty for success; {@link EtcdError#CANCELED} when the client has gone
     */
    void ended(Call call, Optional<EtcdError> error, long elapsedNanos);

    /** What was recorded for a keyspace, in Prometheus' text format: the body of {@code /metrics}. */
    default String metrics(Backend keyspace) {
        return "";
    }
}
