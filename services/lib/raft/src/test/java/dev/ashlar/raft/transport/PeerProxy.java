package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A proxy with faults: listens on a loopback port and forwards to another one, in both directions. Faults may change at
 * any time and also affect open connections.
 */
public final class PeerProxy implements AutoCloseable {
    /** Faults of the forwarded traffic. */
    public enum Fault {
        NONE,
        /** Connections are closed, including new ones, as if the process was down. */
        CUT,
        /** Connections stay open, but no data passes, as if the network dropped every packet. */
        DROP,
        /** No data passes from the dialling to the accepting side; the other direction works. */
        DROP_FORTH,
        /** No data passes from the accepting to the dialling side. */
        DROP_BACK
    }

    /** Observes, and may change, the forwarded data. */
    public interface Tap {
        /**
         * Called for each piece of data.
         *
         * @param forth whether the data is from the dialling side
         * @param offset offset of the first byte in this direction of the connection
         * @return number of bytes to forward; fewer than {@code length} closes the connection after them
         */
        int pass(boolean forth, long offset, byte[] bytes, int length);
    }

    private final ServerSocket listener;
    private final Thread acceptor;
    private final int targetPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Fault fault = Fault.NONE;
    private volatile long delayMs;
    private volatile Tap tap = (forth, offset, bytes, length) -> length;

    public PeerProxy(int targetPort) {
        this.targetPort = targetPort;
        try {
            listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        acceptor = Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /**
     * Sets the fault. Closes connections that have lost data under the previous fault, since their streams have a gap.
     */
    public void set(Fault next) {
        Fault before = fault;
        fault = next;
        if (next == Fault.CUT || before != Fault.NONE) {
            sockets.forEach(PeerProxy::closeQuietly);
        }
    }

    /** Delays each piece of up to 64 KiB. */
    public void delay(long ms) {
        delayMs = ms;
    }

    public void tap(Tap next) {
        tap = next;
    }

    /** Closes open connections. New ones work. */
    public void breakConnections() {
        sockets.forEach(PeerProxy::closeQuietly);
    }

    /** Keeps the open connections, and accepts no further one. */
    void stopListening() throws IOException, InterruptedException {
        listener.close();
        acceptor.join(); // The kernel accepts connections until the blocked call has returned.
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        breakConnections();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket near = listener.accept();
                if (fault == Fault.CUT) {
                    near.close();
                    continue;
                }
                Socket far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                near.setTcpNoDelay(true);
                far.setTcpNoDelay(true);
                sockets.add(near);
                sockets.add(far);
                Thread.ofVirtual().start(() -> pump(near, far, true));
                Thread.ofVirtual().start(() -> pump(far, near, false));
            } catch (IOException e) {
                // the listener is closed, or the target is down: the dialling side sees a closed connection
            }
        }
    }

    private void pump(Socket from, Socket to, boolean forth) {
        byte[] piece = new byte[64 << 10];
        long offset = 0;
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                if (delayMs > 0) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMs));
                }
                if (drops(forth)) {
                    continue;
                }
                int passing = tap.pass(forth, offset, piece, count);
                out.write(piece, 0, passing);
                if (passing < count) {
                    return;
                }
                offset += count;
            }
        } catch (IOException e) {
            // closed by the other direction, a fault or a peer
        } finally {
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private boolean drops(boolean forth) {
        return switch (fault) {
            case NONE, CUT -> false;
            case DROP -> true;
            case DROP_FORTH -> forth;
            case DROP_BACK -> !forth;
        };
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
