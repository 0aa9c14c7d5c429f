package dev.ashlar.acceptance.api;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** HTTP client that sends all its requests over one connection, one after the other. */
final class OneConnection implements Closeable {
    private static final int TIMEOUT_MS = 20_000;

    private final Socket socket;

    OneConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
    }

    /** Puts a value at a path and returns the status. */
    int put(String path, String token) throws IOException {
        String request = "PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token
                + "\r\nContent-Length: 1\r\n\r\nx";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String status = line();
        int length = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(
                        header.substring(header.indexOf(':') + 1).strip());
            }
        }
        if (socket.getInputStream().readNBytes(length).length != length) {
            throw new EOFException("within the answer");
        }
        return Integer.parseInt(status.split(" ", -1)[1]);
    }

    /** Starts a batch whose lines are sent one by one. */
    void beginBatch(String token) throws IOException {
        socket.getOutputStream()
                .write(("POST /v1/batch HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token
                                + "\r\nContent-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends a put as the next line of the batch, and returns the answer to that line. */
    String putInBatch(String key) throws IOException {
        String item = "{\"op\":\"put\",\"key\":\"" + key + "\",\"text\":\"x\"}\n";
        socket.getOutputStream()
                .write((Integer.toHexString(item.length()) + "\r\n" + item + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        String answer = line();
        while (!answer.startsWith("{")) {
            // Skip the head and the lengths of chunks.
            answer = line();
        }
        return answer;
    }

    private String line() throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("within the head of an answer");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
