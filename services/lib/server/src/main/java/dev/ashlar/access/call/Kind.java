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
     * Whether the latency of this kind of request indicates the store's load. False for locks and watches, which wait
     * for other clients, and for {@code OTHER}.
     */
    public boolean countsAsLoad() {
        return this != LOCK && this != WATCH && this != OTHER;
    }
}
