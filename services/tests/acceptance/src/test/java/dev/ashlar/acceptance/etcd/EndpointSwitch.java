package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** One address in front of a port that can be exchanged, as a load balancer in front of etcd. */
final class EndpointSwitch implements AutoCloseable {
    private static final int NOWHERE = 0;

    private final ServerSocket server = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new ArrayList<>();
    private int port = NOWHERE;

    EndpointSwitch() throws IOException {
        Thread.ofVirtual().start(this::accept);
    }

    /** Host and port. */
    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    synchronized void leadTo(int next) {
        port = next;
    }

    /** Closes all connections, and the new ones until {@link #leadTo}. */
    synchronized void cutOff() throws IOException {
        port = NOWHERE;
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException closed) {
                // The test is over, or the client finds its connection silent.
            }
        }
    }

    private synchronized void connect(Socket client) throws IOException {
        if (port == NOWHERE) {
            client.close();
            return;
        }
        sockets.add(client);
        Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(to);
        Thread.ofVirtual().start(() -> EtcdService.copy(client, to));
        Thread.ofVirtual().start(() -> EtcdService.copy(to, client));
    }

    @Override
    public void close() throws IOException {
        server.close();
        cutOff();
    }
}
