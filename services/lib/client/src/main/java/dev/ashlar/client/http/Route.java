package dev.ashlar.client.http;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Whom to ask for one call. Used by one thread. */
public interface Route {
    /** Whom to ask one after the other in the next round; never empty. */
    List<URI> round();

    /**
     * The time after which a silent server is left for the next; empty when only the timeout counts. It doubles after each
     * round in which it was reached, so that slow servers still succeed.
     */
    default Optional<Duration> attemptLimit() {
        return Optional.empty();
    }

    /** A limit for the whole call, which applies if it is shorter than the connection's timeout. */
    default Optional<Duration> timeLimit() {
        return Optional.empty();
    }

    /** There was no connection, it broke, or no response came in time. */
    default void failed(URI endpoint) {}

    /** The endpoint has responded, with any status. */
    default void answered(URI endpoint, Answer answer) {}

    /** Always the same ones, in the same order. */
    static Route inOrder(List<URI> endpoints) {
        return () -> endpoints;
    }
}
