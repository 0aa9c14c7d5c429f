package dev.ashlar.cli.dev;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/**
 * The claim of one {@code ashlar dev} on its ports. Its processes listen only seconds after their start, and not at all
 * during a restart. Another {@code ashlar dev} would find the ports free then, and its stores would join this cluster.
 *
 * <p>A claim is the UDP port of the same number. The system gives that to one process, whichever user runs it, and frees it
 * when the process ends in any way.
 */
final class PortClaim implements AutoCloseable {
    private final List<DatagramSocket> sockets = new ArrayList<>();
    private final List<Integer> refused = new ArrayList<>();

    /** Claims as many of the ports as possible. Of two that try at once, at least one is refused. */
    PortClaim(List<Integer> ports) {
        for (int port : ports) {
            try {
                sockets.add(new DatagramSocket(new InetSocketAddress("127.0.0.1", port)));
            } catch (BindException claimed) {
                refused.add(port);
            } catch (SocketException noUdp) {
                // Some sandboxes have no UDP. The check of the listeners remains.
            }
        }
    }

    /** Whether another process has claimed a port. */
    boolean isRefused(int port) {
        return refused.contains(port);
    }

    @Override
    public void close() {
        sockets.forEach(DatagramSocket::close);
    }
}
