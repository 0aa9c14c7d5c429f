package dev.ashlar.access.call;

/** The label {@code kind} of the request metrics, which both APIs share. For the HTTP API it is also the label {@code method}. */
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

    /** Whether the requests are for keys and wait for no other client, so that their latency describes the store's load. */
    public boolean countsAsLoad() {
        return this != LOCK && this != WATCH && this != OTHER;
    }
}
