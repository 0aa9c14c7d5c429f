package dev.ashlar.access.call;

/**
 * The label {@code kind} of the request metrics, which both APIs share. For the HTTP API it is also the label
 * {@code method}.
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
     * Whether the latency of these requests indicates the store's load. That of locks and watches does not, since they
     * wait for other clients.
     */
    public boolean countsAsLoad() {
        return this != LOCK && this != WATCH && this != OTHER;
    }
}
