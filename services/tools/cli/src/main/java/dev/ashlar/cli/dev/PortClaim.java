package dev.ashlar.cli.dev;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reserves the TCP ports of one {@code ashlar dev}. Its processes take seconds to start listening, and do not listen
 * during a restart. Without a reservation, a second {@code ashlar dev} could find the ports free at those times and use
 * them too, and its stores would join this cluster.
 *
 * <p>A port is reserved by binding the UDP port with the same number. The OS grants that to one process, across all
 * users, and frees it however the process exits.
 */
final class PortClaim implements AutoCloseable {
    private final List<DatagramSocket> sockets = new ArrayList<>();
    private final List<Integer> refused = new ArrayList<>();

    /**
     * Reserves each port that no other {@code ashlar dev} has reserved. {@link #isRefused} tells which ports could not
     * be reserved.
     */
    PortClaim(List<Integer> ports) {
        for (int port : ports) {
            try {
                sockets.add(new DatagramSocket(new InetSocketAddress("127.0.0.1", port)));
            } catch (BindException claimed) {
                refused.add(port);
            } catch (SocketException noUdp) {
                // Ports are reserved by binding UDP sockets, which some sandboxes forbid. Continue without the
                // reservation: PortCheck still detects TCP listeners.
            }
        }
    }

    /**
     * Whether a TCP port could not be reserved. The reservation is a UDP socket on the same port number, which another
     * process, usually a second {@code ashlar dev}, may have bound already.
     */
    boolean isRefused(int port) {
        return refused.contains(port);
    }

    @Override
    public void close() {
        sockets.forEach(DatagramSocket::close);
    }
}
