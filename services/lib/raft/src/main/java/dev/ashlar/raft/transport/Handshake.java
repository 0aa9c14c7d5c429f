package dev.ashlar.raft.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The two messages that open a connection. Both have the same envelope: 8 bytes magic, u16 major and u16 minor protocol
 * version, u16 length of the body, the body, u32 CRC32C of everything before. A reader checks the magic and the version
 * before it trusts the length.
 */
final class Handshake {
    static final byte[] MAGIC = "ASHLPEER".getBytes(StandardCharsets.US_ASCII);
    /** Major protocol version. A peer with another one is refused. */
    static final int MAJOR = 1;
    /** Minor protocol version. A newer one may append fields, and sends new messages only to peers that know them. */
    static final int MINOR = 5;

    /** Last minor version whose leaders hold a lease. */
    private static final int MINOR_WITH_LEASE = 4;
    /** Oldest minor version of a peer: that of the last release. */
    static final int MINOR_MIN = 4;
    /** Reason for the refusal of an old peer. Both sides log it, so it fits {@link TransportLimits#REASON_CHARS_MAX}. */
    static final String TOO_OLD = "a process older than 0.7.0 cannot run beside this release. Stop all stores and"
            + " coordinators, then start them all with the new release (see Upgrade in the manual)";

    static final int PREFIX_BYTES = 14;

    /** Purpose of a connection. */
    enum Purpose {
        FRAMES(0),
        SNAPSHOT(1);

        private final int code;

        Purpose(int code) {
            this.code = code;
        }

        private static Purpose of(int code) throws ProtocolException {
            return switch (code) {
                case 0 -> FRAMES;
                case 1 -> SNAPSHOT;
                default -> throw new ProtocolException("unknown purpose " + code);
            };
        }
    }

    /**
     * First message, from the dialling process.
     *
     * @param toNodeId the intended peer, since its address may have been reused by another process
     * @param proof see {@link dev.ashlar.raft.PeerSecurity}
     * @param sender see {@link dev.ashlar.raft.PeerSecurity}
     */
    record Hello(
            Purpose purpose,
            String clusterId,
            String fromNodeId,
            long incarnation,
            String toNodeId,
            String proof,
            PeerPromise promise,
            String sender) {}

    /**
     * Response of the accepting process.
     *
     * @param incarnation incarnation of the accepting process, so that the dialling one does not talk to a replaced
     *     process
     * @param reason reason for a refusal, otherwise empty
     */
    record Answer(boolean accepted, long incarnation, String reason) {}

    private Handshake() {}

    static byte[] encode(Hello hello) {
        ByteBuffer body = ByteBuffer.allocate(TransportLimits.HANDSHAKE_BODY_BYTES_MAX);
        body.put((byte) hello.purpose.code).putLong(hello.incarnation);
        putText(body, hello.clusterId);
        putText(body, hello.fromNodeId);
        putText(body, hello.toNodeId);
        putText(body, hello.proof);
        body.putLong(hello.promise.voteNanos()).put((byte) (hello.promise.shortLease() ? 1 : 0));
        // A name and a host name together may exceed the 255 bytes of the other texts.
        byte[] sender = hello.sender.getBytes(StandardCharsets.UTF_8);
        body.putShort((short) sender.length).put(sender);
        return envelope(body.flip());
    }

    static byte[] encode(Answer answer) {
        ByteBuffer body = ByteBuffer.allocate(TransportLimits.HANDSHAKE_BODY_BYTES_MAX);
        body.put((byte) (answer.accepted ? 1 : 0)).putLong(answer.incarnation);
        putText(body, shorten(answer.reason));
        return envelope(body.flip());
    }

    static Hello decodeHello(byte[] message) throws ProtocolException {
        ByteBuffer body = body(message);
        try {
            Purpose purpose = Purpose.of(body.get());
            long incarnation = body.getLong();
            String clusterId = getText(body);
            String fromNodeId = getText(body);
            String toNodeId = getText(body);
            String proof = getText(body);
            int minor = ByteBuffer.wrap(message).getShort(MAGIC.length + 2) & 0xffff;
            PeerPromise promise = new PeerPromise(body.getLong(), body.get() == 1, minor <= MINOR_WITH_LEASE);
            if (!body.hasRemaining()) {
                // The sender was appended without a new minor version.
                throw new ProtocolException(TOO_OLD);
            }
            String sender = getText(body, body.getShort() & 0xffff);
            return new Hello(purpose, clusterId, fromNodeId, incarnation, toNodeId, proof, promise, sender);
        } catch (java.nio.BufferUnderflowException e) {
            throw new ProtocolException("handshake is too short");
        }
    }

    static Answer decodeAnswer(byte[] message) throws ProtocolException {
        ByteBuffer body = body(message);
        try {
            boolean accepted = body.get() == 1;
            long incarnation = body.getLong();
            return new Answer(accepted, incarnation, getText(body));
        } catch (java.nio.BufferUnderflowException e) {
            throw new ProtocolException("handshake is too short");
        }
    }

    /** Shortens a reason to the allowed length, and replaces characters that are not printable ASCII. */
    static String shorten(String reason) {
        StringBuilder printable = new StringBuilder();
        for (int i = 0; i < reason.length() && i < TransportLimits.REASON_CHARS_MAX; i++) {
            char c = reason.charAt(i);
            printable.append(c >= ' ' && c < 127 ? c : '?');
        }
        return printable.toString();
    }

    private static byte[] envelope(ByteBuffer body) {
        ByteBuffer out = ByteBuffer.allocate(PREFIX_BYTES + body.remaining() + 4);
        out.put(MAGIC).putShort((short) MAJOR).putShort((short) MINOR).putShort((short) body.remaining());
        out.put(body);
        out.putInt(crc(out.array(), out.position()));
        return out.array();
    }

    private static ByteBuffer body(byte[] message) throws ProtocolException {
        ByteBuffer in = ByteBuffer.wrap(message);
        int end = message.length - 4;
        if (in.getInt(end) != crc(message, end)) {
            throw new ProtocolException("wrong checksum of the handshake");
        }
        return in.position(PREFIX_BYTES).limit(end);
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static void putText(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 255) {
            throw new IllegalArgumentException("'" + text + "' is longer than 255 bytes");
        }
        out.put((byte) bytes.length).put(bytes);
    }

    private static String getText(ByteBuffer in) {
        return getText(in, in.get() & 0xff);
    }

    private static String getText(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
