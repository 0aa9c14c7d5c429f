package dev.ashlar.bench.grpc;

import java.nio.ByteBuffer;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Outcome;
import dev.ashlar.bench.load.Payload;

/**
 * Encodes the gRPC calls of one workload for etcd, mostly from bytes prepared before the run. Immutable, and shared by
 * all connections.
 */
interface Calls {
    /** Size of gRPC's message prefix: one byte for the compression flag, which is off, and four for the length. */
    int PREFIX_BYTES = 5;

    /**
     * Maximum size of a gRPC request message, in bytes. A message is sent as one HTTP/2 frame, so it must fit both the
     * default maximum frame size (16,384 bytes) and a stream's initial flow-control window.
     */
    int MESSAGE_BYTES_MAX = 16_000;

    /** Number of sequential gRPC calls that make up one benchmark operation. */
    default int steps() {
        return 1;
    }

    /**
     * A number that identifies the gRPC method of the client's current call, so that the method's headers can be
     * cached. It is below {@link RequestHeaders#METHODS_MAX}.
     */
    int method(Client client);

    String path(Client client);

    /** Payload size of the call's DATA frame: the five-byte gRPC prefix plus the message. */
    int messageBytes(Client client);

    /** Writes the payload of the HTTP/2 DATA frame for the client's current call: the gRPC prefix and the message. */
    void encode(Client client, ByteBuffer out);

    /**
     * Whether the protobuf response in {@code bytes[from..to)} reports success, for example that a transaction's
     * comparisons held. The message may be truncated, since only its first HTTP/2 DATA frame is passed.
     */
    default boolean done(Client client, byte[] bytes, int from, int to) {
        return true;
    }

    /**
     * Returns the {@link Outcome} of a call that ended with gRPC status OK. A read counts as failed if its response is
     * too small to contain the value.
     */
    default int outcome(Client client, int responseBytes) {
        return Outcome.OK;
    }

    /** Throws if a message is too large to be sent in one frame. */
    static void checkSize(int messageBytes) {
        if (messageBytes > MESSAGE_BYTES_MAX) {
            throw new IllegalArgumentException("the gRPC client sends messages of at most " + MESSAGE_BYTES_MAX
                    + " bytes; choose smaller values or the JSON gateway");
        }
    }

    /** Returns the encoder of gRPC calls for a workload. */
    static Calls of(Payload payload, dev.ashlar.bench.load.Workload workload) {
        return switch (workload) {
            case PUT, GET, MIXED, LOAD -> new KvCalls(payload);
            case TXN -> new TxnCalls(payload);
            case LOCK -> new LockCalls(payload);
        };
    }
}
