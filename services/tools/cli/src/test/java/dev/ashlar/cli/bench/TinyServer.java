package dev.ashlar.cli.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** An HTTP server that responds to every request with bytes that the test chooses. */
final class TinyServer implements AutoCloseable {
    /** At the end of a response, makes the server close the connection. */
    static final String CLOSE = "<close>";

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger requests = new AtomicInteger();
    private final ServerSocket socket = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final UnaryOperator<String> respond;

    /** @param respond maps a request line to the response */
    TinyServer(UnaryOperator<String> respond) throws IOException {
        this.respond = respond;
        Thread.ofVirtual().start(this::accept);
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + socket.getLocalPort());
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                connections.incrementAndGet();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
            OutputStream out = client.getOutputStream();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                skipRest(in);
                requests.incrementAndGet();
                String response = respond.apply(line);
                out.write(response.replace(CLOSE, "").getBytes(StandardCharsets.ISO_8859_1));
                if (response.endsWith(CLOSE)) {
                    return;
                }
            }
        } catch (IOException e) {
            // The client went away; the test looks at what it counted.
        }
    }

    private static void skipRest(BufferedReader in) throws IOException {
        int length = 0;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            if (line.startsWith("Content-Length: ")) {
                length = Integer.parseInt(line.substring("Content-Length: ".length()));
            }
        }
        in.skip(length);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
