package dev.ashlar.etcd.http;

/** The limits of a port for the memory that slow clients hold, by both versions of HTTP. Thread-safe. */
public final class PortMemory {
    private final HeldBytes requests;
    private final HeldBytes answers;

    /** Requests get a sixth of this heap, and answers a third. */
    public PortMemory(long heapBytes) {
        requests = new HeldBytes(heapBytes / 6);
        answers = new HeldBytes(heapBytes / 3);
    }

    /** Messages that have come in part. */
    HeldBytes requests() {
        return requests;
    }

    /** Answers that their clients have not read. */
    HeldBytes answers() {
        return answers;
    }
}
