package dev.ashlar.access.call;

/**
 * The type of a request, reported as the label {@code kind} in the request metrics of the HTTP API and the etcd API. In
 * the HTTP API's metrics, the label {@code method} also holds this type, rather than the HTTP method.
 */
public enum Kind {
    GET,
    PUT,
    DELETE,
    SCAN,
    DELETE_RANGE,
    TXN,
    BATCH,
    LOCK,
    WATCH,
    OTHER;

    /**
     * Whether the latency of this kind of request indicates the store's load. False for locks and watches, which wait
     * for other clients, and for {@code OTHER}.
     */
    public boolean countsAsLoad() {
        return this != LOCK && this != WATCH && this != OTHER;
    }
}
