package dev.ashlar.cli.dev;

import dev.ashlar.launch.Ports;
import dev.ashlar.launch.Service;

/**
 * The ports of a development cluster. Store number i uses 8080+i for the HTTP API, 9000+i for management, 8090+i for
 * peer traffic and, if enabled, 2379+i for etcd's API. Coordinator number i uses 8180+i (API), 9100+i (management) and
 * 8190+i (peers). {@code --port-offset} is added to every port. The ranges do not overlap with up to ten processes of
 * each kind.
 */
public record PortPlan(int offset) {
    /** Maximum number of stores, and of coordinators. With more, the API ports would overlap the peer ports. */
    public static final int PROCESSES_PER_KIND_MAX = 10;

    static final int LOWEST_PORT = 1024;

    private static final int LOWEST = 8080;
    private static final int HIGHEST = 9100 + PROCESSES_PER_KIND_MAX - 1;

    /**
     * Lowest {@code --port-offset}, a negative number. Added to the default HTTP, management and peer ports, it still
     * keeps them at or above 1024.
     */
    public static final int OFFSET_MIN = LOWEST_PORT - LOWEST;

    public static final int OFFSET_MAX = 65535 - HIGHEST;

    public PortPlan {
        if (offset < OFFSET_MIN || offset > OFFSET_MAX) {
            throw new IllegalArgumentException(
                    "the port offset must be " + OFFSET_MIN + " to " + OFFSET_MAX + ", not " + offset);
        }
    }

    /** Port of a store for etcd's API. */
    int etcd(int store) {
        return offset + 2379 + store;
    }

    public Ports of(Service service, int ordinal) {
        if (ordinal < 0 || ordinal >= PROCESSES_PER_KIND_MAX) {
            throw new IllegalArgumentException("no ports for ordinal " + ordinal);
        }
        int base = offset + ordinal;
        return switch (service) {
            case STORE -> new Ports(base + 8080, base + 9000, base + 8090);
            case COORDINATOR -> new Ports(base + 8180, base + 9100, base + 8190);
        };
    }
}
