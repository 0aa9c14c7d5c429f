package dev.ashlar.cli.dev;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.launch.Service;

/** Checks for ports in use before anything starts, since a process that cannot bind reports that only in its log. */
final class PortCheck {
    private static final int OFFSET_STEP = 1000;
    private static final int LISTED_MAX = 4;

    private PortCheck() {}

    /**
     * Reserves the development cluster's ports until the returned claim is closed. If any are in use, throws an error
     * that names them and the listening processes, and suggests a {@code --port-offset} with free ports.
     */
    static PortClaim claim(DevOptions options) {
        PortClaim claim = new PortClaim(ports(options));
        List<Integer> taken = taken(options, claim);
        if (taken.isEmpty()) {
            return claim;
        }
        claim.close();
        List<String> listed = new ArrayList<>();
        for (int port : taken.subList(0, Math.min(LISTED_MAX, taken.size()))) {
            listed.add(
                    port + PortOwner.find(port).map(owner -> " (" + owner + ")").orElse(""));
        }
        String more = taken.size() > LISTED_MAX ? " and " + (taken.size() - LISTED_MAX) + " more" : "";
        String advice = freeOffset(options).stream()
                .mapToObj(free -> "--port-offset " + free + " (make run ARGS='--port-offset " + free
                        + "' and other --data for a second cluster)")
                .findFirst()
                .orElse("--port-offset N");
        throw new CliException(
                ExitCode.REFUSED,
                (taken.size() == 1 ? "port " : "ports ") + String.join(", ", listed) + more
                        + (taken.size() == 1 ? " is" : " are")
                        + " taken. Stop the processes that use them, or use other ports: " + advice
                        + ".");
    }

    /**
     * Returns the cluster's ports that have a listener or are reserved by another {@code ashlar dev}, in ascending
     * order.
     */
    static List<Integer> taken(DevOptions options) {
        try (PortClaim claim = new PortClaim(ports(options))) {
            return taken(options, claim);
        }
    }

    private static List<Integer> taken(DevOptions options, PortClaim claim) {
        return ports(options).stream()
                .filter(port -> claim.isRefused(port) || !free(port))
                .toList();
    }

    private static List<Integer> ports(DevOptions options) {
        List<Integer> ports = new ArrayList<>();
        for (Service service : Service.values()) {
            for (int i = 0; i < options.plan().count(service); i++) {
                ports.addAll(options.ports().of(service, i).all());
            }
        }
        for (int i = 0; options.etcd() && i < options.stores(); i++) {
            ports.add(options.ports().etcd(i));
        }
        ports.sort(null);
        return ports;
    }

    private static OptionalInt freeOffset(DevOptions options) {
        for (int step = 1; step <= 20; step++) {
            int offset = options.ports().offset() + step * OFFSET_STEP;
            if (offset <= PortPlan.OFFSET_MAX
                    && taken(options.withPorts(new PortPlan(offset))).isEmpty()) {
                return OptionalInt.of(offset);
            }
        }
        return OptionalInt.empty();
    }

    /** Whether a port can be bound. SO_REUSEADDR is on, as in the servers, so sockets in TIME_WAIT do not count. */
    private static boolean free(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
