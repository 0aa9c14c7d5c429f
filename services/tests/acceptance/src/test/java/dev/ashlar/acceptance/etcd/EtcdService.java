package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

/** One address for etcd's API of all stores. Like a Service of Kubernetes, it gives each connection to a ready store. */
final class EtcdService implements AutoCloseable {
    private final LocalCluster cluster;
    private final ServerSocket server = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());

    EtcdService(LocalCluster cluster) throws IOException {
        this.cluster = cluster;
        Thread.ofVirtual().start(this::accept);
    }

    /** Host and port. */
    String address() {
        return "127.0.0.1:" + port();
    }

    int port() {
        return server.getLocalPort();
    }

    /** Restarts the stores one by one, as a rolling update does, and runs a check after each. */
    void rollingUpdate(Runnable check) {
        for (ServerProcess store : cluster.stores().reversed()) {
            store.terminate();
            store.start();
            cluster.awaitReady(store);
            check.run();
        }
    }

    private void accept() {
        try {
            for (int turn = 0; !server.isClosed(); turn++) {
                Socket client = server.accept();
                int first = turn;
                Thread.ofVirtual().start(() -> connect(client, first));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void connect(Socket client, int first) {
        List<ServerProcess> stores = cluster.stores();
        try (client) {
            for (int i = first; i < first + stores.size(); i++) {
                ServerProcess store = stores.get(i % stores.size());
                if (cluster.isReady(store)) {
                    try (Socket to = new Socket(InetAddress.getLoopbackAddress(), store.etcdPort())) {
                        Thread.ofVirtual().start(() -> copy(client, to));
                        copy(to, client);
                    }
                    return;
                }
            }
        } catch (IOException refused) {
            // The store has just ended. The client finds its connection closed.
        }
    }

    /** Copies until either side closes. */
    static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            // Either side has closed the connection, which ends it for both.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
