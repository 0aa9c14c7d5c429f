package dev.ashlar.acceptance.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * TCP relay between the browser and a port of this machine, which a test can silence. A connection that has lost bytes
 * stays open and silent for good, like a port-forward that has lost its node.
 */
final class SilentRelay implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket server;
    private volatile int port;
    private volatile boolean isSilent;

    SilentRelay(int port) throws IOException {
        this.port = port;
        this.server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    void setSilent(boolean silent) {
        isSilent = silent;
    }

    /** Leads to another port from now on. A connection to the former one ends with its next byte. */
    void redirect(int newPort) {
        port = newPort;
    }

    /** Accepts no more connections. Each open one ends when the browser or the server closes it. */
    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        try {
            while (!server.isClosed()) {
                Socket browser = server.accept();
                Socket target = new Socket(InetAddress.getLoopbackAddress(), port);
                Thread.ofVirtual().start(() -> pump(browser, target, target.getPort()));
                Thread.ofVirtual().start(() -> pump(target, browser, target.getPort()));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void pump(Socket from, Socket to, int targetPort) {
        byte[] buffer = new byte[BUFFER_BYTES];
        boolean hasLost = false;
        try (from;
                to) {
            InputStream in = from.getInputStream();
            for (int read = in.read(buffer); read >= 0 && targetPort == port; read = in.read(buffer)) {
                hasLost = hasLost || isSilent;
                if (!hasLost) {
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
        } catch (IOException ended) {
            // Either side has closed the connection, which ends it for both.
        }
    }
}
