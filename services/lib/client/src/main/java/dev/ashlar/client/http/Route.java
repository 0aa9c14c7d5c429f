package dev.ashlar.client.http;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Selects the servers to try for one call. Used by one thread. */
public interface Route {
    /** The servers to try in the next round, in order; never empty. */
    List<URI> round();

    /**
     * The time after which an attempt at an unresponsive server is abandoned for the next server; empty when only the
     * timeout counts. It doubles after each round in which it was reached, so that slow servers still succeed.
     */
    default Optional<Duration> attemptLimit() {
        return Optional.empty();
    }

    /** A limit for the whole call, which applies if it is shorter than the connection's timeout. */
    default Optional<Duration> timeLimit() {
        return Optional.empty();
    }

    /** Called when an attempt has failed: there was no connection, it broke, or no response came in time. */
    default void failed(URI endpoint) {}

    /** Called when an endpoint has responded, with any status. */
    default void answered(URI endpoint, Answer answer) {}

    /** Returns a route that tries the same endpoints in the same order in every round. */
    static Route inOrder(List<URI> endpoints) {
        return () -> endpoints;
    }
}
