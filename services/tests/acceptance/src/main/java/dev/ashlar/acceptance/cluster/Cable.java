package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Way from the other processes of a cluster to one store, which a test can cut. The store advertises an address of the loopback
 * network where this listens, and hears nothing while it is cut: bytes wait, and connections look alive. What the store
 * sends still arrives, as when one direction of a network is lost.
 */
public final class Cable implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private static final byte[] PROXY_ERROR =
            "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private final String host;
    private final int httpPort;
    private final Shaper shaper;
    private final List<ServerSocket> servers = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition mended = lock.newCondition();
    private boolean isCut;
    private volatile boolean replacesResponses;
    private volatile boolean isSidecar;

    /** Delays the bytes on a cable. */
    public interface Shaper {
        /**
         * Returns when bytes may pass.
         *
         * @param dialer source address of the connection
         * @param isInbound whether the bytes come from the dialer
         */
        void pass(InetAddress dialer, boolean isInbound, int bytes) throws InterruptedException;
    }

    private Cable(String host, int httpPort, Shaper shaper) {
        this.httpPort = httpPort;
        this.shaper = shaper;
        this.host = host;
    }

    /**
     * Lays a cable to a store that has not started yet, and has it advertise the cable's end.
     *
     * @param ordinal number of the store, from 0
     * @param environment settings of the store
     */
    public static Cable to(int ordinal, Map<String, String> environment) {
        return to(ordinal, environment, (_, _, _) -> {});
    }

    /** The same with further faults. */
    public static Cable to(int ordinal, Map<String, String> environment, Shaper shaper) {
        Cable cable =
                new Cable("127.0.1." + (ordinal + 1), Integer.parseInt(environment.get("QUARKUS_HTTP_PORT")), shaper);
        for (String port : List.of("QUARKUS_HTTP_PORT", "ASHLAR_PEER_PORT")) {
            cable.serve(Integer.parseInt(environment.get(port)));
        }
        environment.put("ASHLAR_ADVERTISE_HOST", cable.host);
        return cable;
    }

    private void serve(int port) {
        try {
            ServerSocket server = new ServerSocket();
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(host, port));
            servers.add(server);
            Thread.ofVirtual().start(() -> accept(server, port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept(ServerSocket server, int port) {
        while (!server.isClosed()) {
            try {
                Socket from = server.accept();
                sockets.add(from);
                Thread.ofVirtual().start(() -> connect(from, port));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket from, int port) {
        try {
            passWhenWhole();
            Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(to);
            from.setTcpNoDelay(true);
            to.setTcpNoDelay(true);
            Thread.ofVirtual().start(() -> pump(to, from, false));
            pump(from, to, true);
        } catch (IOException refused) {
            if (isSidecar && port == httpPort) {
                respondWithError(from);
            }
            close(from);
        }
    }

    private static void respondWithError(Socket dialer) {
        try {
            InputStream request = dialer.getInputStream();
            if (request.read() >= 0) {
                dialer.getOutputStream().write(PROXY_ERROR);
                dialer.shutdownOutput();
                // Closing with unread bytes would reset the connection.
                request.transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException gone) {
            // The dialer no longer waits for a response.
        }
    }

    private void pump(Socket from, Socket to, boolean isInbound) {
        InetAddress dialer = (isInbound ? from : to).getInetAddress();
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                passWhenWhole();
                shaper.pass(dialer, isInbound, read);
                if (replacesResponses && !isInbound && from.getPort() == httpPort) {
                    out.write(PROXY_ERROR);
                    return;
                }
                out.write(buffer, 0, read);
            }
        } catch (IOException ended) {
            // Either side has closed the connection, which ends it for both.
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            close(from);
            close(to);
        }
    }

    private void passWhenWhole() {
        lock.lock();
        try {
            while (isCut) {
                mended.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Cuts the way to the store. */
    public void cut() {
        set(true);
    }

    /**
     * Sets whether each HTTP response is replaced by a bare 503, as a sidecar sends when its process dies after
     * executing a request. From the first call on, the cable also responds with 503 whenever the process is down.
     */
    public void replaceResponses(boolean replaces) {
        isSidecar = true;
        replacesResponses = replaces;
    }

    /** Ends the cut. What has waited arrives now. */
    public void mend() {
        set(false);
    }

    private void set(boolean cut) {
        lock.lock();
        try {
            isCut = cut;
            mended.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException closed) {
            // There is nothing left to close.
        }
    }

    @Override
    public void close() {
        mend();
        sockets.forEach(this::close);
        for (ServerSocket server : servers) {
            try {
                server.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
