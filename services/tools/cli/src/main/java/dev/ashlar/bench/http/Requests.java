package dev.ashlar.bench.http;

import java.nio.ByteBuffer;

import dev.ashlar.bench.load.Client;

/**
 * Encodes the operations of one API as HTTP/1.1 requests, mostly from bytes prepared before the run. Immutable, and
 * shared by all event loops.
 */
interface Requests {
    /** Number of sequential HTTP requests that make up one benchmark operation. */
    default int steps() {
        return 1;
    }

    /** Upper bound for the bytes that {@link #encode} writes for the request a simulated client is about to send. */
    int bytesMax(Client client);

    /** Writes the client's current request. {@code member} is the index of the server, for the Host header. */
    void encode(Client client, int member, ByteBuffer out);

    /**
     * Classifies an HTTP response by its status and body size, and returns a result code of
     * {@link dev.ashlar.bench.load.Outcome}.
     */
    int outcome(Client client, int status, long bodyBytes);
}
