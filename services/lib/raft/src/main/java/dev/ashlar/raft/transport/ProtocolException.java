package dev.ashlar.raft.transport;

import java.io.IOException;

/** The other side violated the protocol. The connection is closed. */
final class ProtocolException extends IOException {
    ProtocolException(String message) {
        super(message);
    }
}
