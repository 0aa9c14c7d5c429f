package dev.ashlar.common.memory;

/**
 * What clients reserve from the {@link Budget}. Each resource has a pool of its own.
 *
 * <p>One rule prevents deadlock: a task waits only for a resource that is declared below all resources it holds. So a request
 * may wait for {@link #RESPONSE_BYTES} while it holds its body, but a task that holds response bytes only tries for more.
 */
public enum Resource {
    /** Requests in flight that wait for no other client. */
    REQUESTS,
    /** Streams, and requests that wait for other clients. */
    STREAMS,
    /** Streams of keep-alives, which do not count as {@link #STREAMS}. */
    KEEP_ALIVE_STREAMS,
    WATCHES,
    /** Keep-alive requests of leases in flight. */
    KEEP_ALIVES,
    /** Memory that stays as long as the client wants: watch registrations, lock waiters, long polls. Never waited for. */
    SESSION_BYTES,
    /** Request bodies and their parsed form, until the request has been processed. */
    REQUEST_BYTES,
    /** Responses and event batches with all their copies, from before they are read until the client has received them. */
    RESPONSE_BYTES
}
