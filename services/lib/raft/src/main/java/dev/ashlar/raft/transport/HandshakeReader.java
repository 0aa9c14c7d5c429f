package dev.ashlar.raft.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

import io.vertx.core.buffer.Buffer;

/** Reads one handshake message from the data of a socket. Fails at the first byte that cannot belong to one. */
final class HandshakeReader {
    /** The other side does not speak this protocol. */
    static final class ForeignException extends Exception {
        ForeignException() {
            super("not an Ashlar peer");
        }
    }

    private byte[] gathered = new byte[0];
    private int messageBytes = Handshake.PREFIX_BYTES;

    /** Returns the message once it is complete. Bytes after it are then in {@link #rest()}. */
    Optional<byte[]> feed(Buffer part) throws ForeignException, ProtocolException {
        int before = gathered.length;
        gathered = Arrays.copyOf(gathered, before + part.length());
        part.getBytes(gathered, before);
        for (int i = before; i < Math.min(gathered.length, Handshake.MAGIC.length); i++) {
            if (gathered[i] != Handshake.MAGIC[i]) {
                throw new ForeignException();
            }
        }
        if (gathered.length < Handshake.PREFIX_BYTES) {
            return Optional.empty();
        }
        ByteBuffer prefix = ByteBuffer.wrap(gathered);
        int major = prefix.getShort(8) & 0xffff;
        if (major != Handshake.MAJOR) {
            throw new ProtocolException("protocol version " + major + ", this process speaks " + Handshake.MAJOR);
        }
        if ((prefix.getShort(10) & 0xffff) < Handshake.MINOR_MIN) {
            throw new ProtocolException(Handshake.TOO_OLD);
        }
        int body = prefix.getShort(12) & 0xffff;
        if (body > TransportLimits.HANDSHAKE_BODY_BYTES_MAX) {
            throw new ProtocolException("handshake of " + body + " bytes");
        }
        messageBytes = Handshake.PREFIX_BYTES + body + 4;
        return gathered.length < messageBytes ? Optional.empty() : Optional.of(Arrays.copyOf(gathered, messageBytes));
    }

    Buffer rest() {
        return Buffer.buffer(Arrays.copyOfRange(gathered, messageBytes, gathered.length));
    }
}
