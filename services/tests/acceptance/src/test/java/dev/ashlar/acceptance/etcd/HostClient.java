package dev.ashlar.acceptance.etcd;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Client of the JSON gateway that names a host of its choice, as if a Service of that name led to the stores. The client of
 * the JDK always names the host that it connects to.
 */
public record HostClient(String host, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A client that shows no token. */
    public HostClient(String host) {
        this(host, "");
    }

    /** The first object of an answer. */
    public JsonNode call(ServerProcess store, String path, String body) {
        return call(store.etcdPort(), path, body);
    }

    /** The same for a port on the loopback. */
    public JsonNode call(int port, String path, String body) {
        try (Stream<JsonNode> answers = stream(port, path, body)) {
            return answers.findFirst().orElseThrow();
        }
    }

    /** The objects of an answer, one a line. The caller closes the stream. */
    Stream<JsonNode> stream(ServerProcess store, String path, String body) {
        return stream(store.etcdPort(), path, body);
    }

    /** The same for a port on the loopback. */
    public Stream<JsonNode> stream(int port, String path, String body) {
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(30_000);
            byte[] bytes = body.getBytes(UTF_8);
            String head = "POST /v3/" + path + " HTTP/1.1\r\nHost: " + host + ":2379\r\nContent-Length: " + bytes.length
                    + (token.isEmpty() ? "" : "\r\nAuthorization: " + token) + "\r\n\r\n";
            socket.getOutputStream().write((head + body).getBytes(UTF_8));
            // Lines of the head and the sizes of chunks are no objects.
            return new BufferedReader(new InputStreamReader(new Objects(socket), UTF_8))
                    .lines()
                    .filter(line -> line.startsWith("{"))
                    .map(HostClient::parse)
                    .onClose(() -> close(socket));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The file of a snapshot. It ends with its SHA-256, which tells that it is complete. */
    public byte[] snapshot(ServerProcess store) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (Stream<JsonNode> answers = stream(store, "maintenance/snapshot", "{}")) {
            for (Iterator<JsonNode> parts = answers.iterator(); !isComplete(file.toByteArray()); ) {
                JsonNode part = parts.next();
                if (!part.has("result")) {
                    throw new IOException(part.toString());
                }
                file.write(part.path("result").path("blob").binaryValue());
            }
        }
        return file.toByteArray();
    }

    private static boolean isComplete(byte[] file) {
        try {
            int hash = file.length - 32;
            return hash % 512 == 0
                    && Arrays.equals(
                            MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, hash)),
                            Arrays.copyOfRange(file, hash, file.length));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static JsonNode parse(String line) {
        try {
            return JSON.readTree(line);
        } catch (IOException e) {
            throw new UncheckedIOException(line, e);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a line break after each JSON object, since a response may end without one. */
    private static final class Objects extends InputStream {
        private final InputStream from;
        private final byte[] buffer = new byte[1 << 16];
        private int next;
        private int end;
        private int depth;
        private boolean ended;

        Objects(Socket socket) throws IOException {
            from = socket.getInputStream();
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (!ended && next >= end) {
                next = 0;
                end = from.read(buffer);
                if (end < 0) {
                    return -1;
                }
            }
            int count = 0;
            while (count < length && (ended || next < end)) {
                byte b = ended ? (byte) '\n' : buffer[next++];
                depth += b == '{' ? 1 : b == '}' ? -1 : 0;
                ended = b == '}' && depth == 0;
                into[offset + count++] = b;
            }
            return count;
        }
    }
}
