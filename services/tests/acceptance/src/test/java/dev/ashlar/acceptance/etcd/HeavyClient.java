package dev.ashlar.acceptance.etcd;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** One call by HTTP/1.1 or gRPC on a connection of its own, whose response is read at a chosen pace and thrown away. */
final class HeavyClient implements AutoCloseable {
    private static final int FRAME_BYTES = 16 << 10;
    private static final int FIRST_WINDOW = 65_535;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ENHANCE_YOUR_CALM = 11;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    /** How a client reads. */
    enum Pace {
        FAST(Duration.ZERO),
        /** About 800 KB a second. */
        SLOW(Duration.ofMillis(20)),
        STALLED(Duration.ofSeconds(15));

        private final Duration pause;

        Pace(Duration pause) {
            this.pause = pause;
        }
    }

    enum Outcome {
        SERVED,
        /** The store has responded with an error. */
        REFUSED,
        /** The store has dropped a response. */
        DROPPED
    }

    private final Socket socket = new Socket();
    private final Pace pace;
    private final byte[] scratch = new byte[FRAME_BYTES];
    private DataInputStream in;
    private OutputStream out;
    private volatile long received;

    HeavyClient(Pace pace) {
        this.pace = pace;
    }

    /** Bytes of the response's body so far. */
    long received() {
        return received;
    }

    private void connect(int port) throws IOException {
        // Otherwise the kernel would read megabytes on behalf of a slow client.
        socket.setReceiveBufferSize(64 << 10);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = socket.getOutputStream();
    }

    private void skip(long bytes) throws IOException {
        for (long left = bytes; left > 0; left -= FRAME_BYTES) {
            int length = (int) Math.min(left, FRAME_BYTES);
            in.readFully(scratch, 0, length);
            received += length;
            LockSupport.parkNanos(pace.pause.toNanos() * length / FRAME_BYTES);
        }
    }

    // ---- HTTP/1.1

    /** @param target method and path */
    Outcome http(int port, String target, String headers, byte[] body) throws IOException {
        connect(port);
        String head = target + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length + "\r\n\r\n";
        out.write(head.getBytes(ISO_8859_1));
        out.write(body);
        if (!line().startsWith("HTTP/1.1 2")) {
            return Outcome.REFUSED;
        }
        try {
            long length = -1;
            for (String header = line(); !header.isEmpty(); header = line()) {
                if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                    length = Long.parseLong(
                            header.substring(header.indexOf(':') + 1).strip());
                }
            }
            if (length >= 0) {
                skip(length);
                return Outcome.SERVED;
            }
            for (long chunk = Long.parseLong(line(), 16); chunk > 0; chunk = Long.parseLong(line(), 16)) {
                skip(chunk);
                var unused = line();
            }
            return Outcome.SERVED;
        } catch (IOException cut) {
            if (socket.isClosed()) {
                throw cut;
            }
            return Outcome.DROPPED;
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    // ---- gRPC

    /** Sends one message, which fits the window that a store grants. */
    Outcome grpc(int port, String host, String path, byte[] message) throws IOException {
        connect(port);
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        // Flow control is left to TCP.
        frame(SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort((short) 4).putInt(Integer.MAX_VALUE));
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE - FIRST_WINDOW));
        ByteBuffer headers = ByteBuffer.allocate(512);
        String[] fields = {
            ":method", "POST", ":scheme", "http", ":authority", host, ":path", path, "content-type", "application/grpc"
        };
        for (int i = 0; i < fields.length; i++) {
            (i % 2 == 0 ? headers.put((byte) 0) : headers)
                    .put((byte) fields[i].length())
                    .put(fields[i].getBytes(ISO_8859_1));
        }
        frame(HEADERS, END_HEADERS, 1, headers);
        frame(DATA, 0, 1, ByteBuffer.allocate(5).put((byte) 0).putInt(message.length));
        for (int from = 0; from < message.length; from += FRAME_BYTES) {
            int length = Math.min(FRAME_BYTES, message.length - from);
            frame(DATA, 0, 1, ByteBuffer.allocate(length).put(message, from, length));
        }
        frame(DATA, END_STREAM, 1, ByteBuffer.allocate(0));
        return grpcResponse();
    }

    private Outcome grpcResponse() throws IOException {
        while (true) {
            int head = in.readInt();
            int flags = in.readUnsignedByte();
            var unused = in.readInt();
            int type = head & 0xff;
            if (type == DATA) {
                skip(head >>> 8);
                continue;
            }
            String payload = new String(in.readNBytes(head >>> 8), ISO_8859_1);
            if (type == RESET) {
                // gRPC clients report ENHANCE_YOUR_CALM as "resource exhausted".
                boolean isRefusal = received == 0 && payload.charAt(3) == ENHANCE_YOUR_CALM;
                return isRefusal ? Outcome.REFUSED : Outcome.DROPPED;
            } else if (type == SETTINGS && flags != ACK) {
                frame(SETTINGS, ACK, 0, ByteBuffer.allocate(0));
            } else if (type == HEADERS && (flags & END_STREAM) != 0) {
                // Stores do not compress their headers.
                return payload.contains("grpc-status\1" + "0") ? Outcome.SERVED : Outcome.REFUSED;
            }
        }
    }

    private void frame(int type, int flags, int stream, ByteBuffer payload) throws IOException {
        out.write(ByteBuffer.allocate(9 + payload.position())
                .putInt(payload.position() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload.flip())
                .array());
    }

    /** Encodes a protobuf message from field numbers and values in turn: bytes, text or integers. */
    static byte[] message(Object... fields) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            int number = (Integer) fields[i];
            if (fields[i + 1] instanceof Integer value) {
                varint(message, number << 3);
                varint(message, value);
            } else {
                byte[] bytes =
                        fields[i + 1] instanceof String text ? text.getBytes(ISO_8859_1) : (byte[]) fields[i + 1];
                varint(message, number << 3 | 2);
                varint(message, bytes.length);
                message.writeBytes(bytes);
            }
        }
        return message.toByteArray();
    }

    private static void varint(ByteArrayOutputStream to, int value) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            to.write((rest & 0x7f) | 0x80);
        }
        to.write(rest);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
