package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.RangeRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** Frames of HTTP/2 in one packet, which no client library can be made to send at will. */
class CancelledCallsTest {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int CANCEL = 8;

    private final Vertx vertx = Vertx.vertx();
    private final ByteArrayOutputStream packet = new ByteArrayOutputStream();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void otherCallsOfTheConnectionAreAnswered() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), serve())) {
            socket.setSoTimeout(30_000);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            packet.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            frame(SETTINGS, 0, 0, new byte[0]);
            range(1);
            send(socket);
            assertThat(nextAnswered(in)).isEqualTo(1);

            range(3);
            frame(RESET, 0, 3, ByteBuffer.allocate(Integer.BYTES).putInt(CANCEL).array());
            range(5);
            send(socket);

            // The answer to the cancelled call may have left before its cancellation was read.
            int first = nextAnswered(in);
            assertThat(first == 3 ? nextAnswered(in) : first).isEqualTo(5);
        }
    }

    private int serve() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        MemoryBackend backend = new MemoryBackend();
        HttpServerOptions options = new HttpServerOptions().setHost("127.0.0.1").setPort(port);
        EtcdServer.open(vertx, options, host -> Future.succeededFuture(backend), 1_000, 1)
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        return port;
    }

    private void range(int stream) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        String all = ":method POST,:scheme http,:authority localhost,:path /etcdserverpb.KV/Range,"
                + "content-type application/grpc";
        for (String header : all.split(",", -1)) {
            headers.write(0); // a literal name and value (RFC 7541, section 6.2.2)
            for (String text : header.split(" ", -1)) {
                headers.write(text.length());
                headers.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
            }
        }
        frame(HEADERS, END_HEADERS, stream, headers.toByteArray());
        byte[] message = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .build()
                .toByteArray();
        ByteBuffer data = ByteBuffer.allocate(1 + Integer.BYTES + message.length);
        frame(
                DATA,
                END_STREAM,
                stream,
                data.put((byte) 0).putInt(message.length).put(message).array());
    }

    private void frame(int type, int flags, int stream, byte[] content) {
        packet.writeBytes(ByteBuffer.allocate(9)
                .putInt(content.length << Byte.SIZE | type)
                .put((byte) flags)
                .putInt(stream)
                .array());
        packet.writeBytes(content);
    }

    private void send(Socket socket) throws IOException {
        packet.writeTo(socket.getOutputStream());
        packet.reset();
    }

    /** The next stream whose answer is complete. */
    private static int nextAnswered(DataInputStream in) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> Byte.SIZE);
            if ((lengthAndType & 0xff) == HEADERS && (flags & END_STREAM) != 0) {
                return stream;
            }
        }
    }
}
