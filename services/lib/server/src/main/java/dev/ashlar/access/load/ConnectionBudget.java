package dev.ashlar.access.load;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits incoming connections, so that they never take the file descriptors or the memory that the process itself needs
 * (promise S8 in docs/architecture.md).
 *
 * <ol>
 *   <li>A connection is admitted while there is memory for it and more file descriptors are free than the {@linkplain
 *       Descriptors#reserve reserve}. Such a connection is never evicted.
 *   <li>Beyond that, each port accepts a few more connections, its "overflow pool". So a client that leaks connections
 *       on one port does not block the other ports.
 *   <li>If the pool is full, a new connection evicts an idle one, or one from an IP address that has far more
 *       connections than its own. This lets the cluster's processes connect to a port that clients have flooded. If
 *       there is nothing to evict, the new connection is refused.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class ConnectionBudget {
    /**
     * Idle time after which an overflow connection may be closed to make room for a new one. Overflow connections are
     * the few that a port still accepts when file descriptors or memory run short, so that peers can connect. Longer
     * than a store's heartbeat interval, so a connection that carries heartbeats does not count as idle.
     */
    static final long IDLE_NANOS = 2_000_000_000L;

    /**
     * Maximum number of connections that each port still accepts once the memory budget for connections is used up, so
     * that peers and health probes can connect. Small enough that those of all ports fit into the unbudgeted heap.
     */
    private static final int POOL_WITHOUT_MEMORY = 96;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionBudget.class);
    private static final long MEASURE_EVERY_NANOS = 1_000_000_000L;

    /**
     * Minimum pause between two counts of the open file descriptors, in nanoseconds per descriptor: 10 seconds for
     * 10,000 descriptors or more. The pause grows with their number because the cost of counting does.
     */
    private static final long PAUSE_NANOS_PER_DESCRIPTOR = 1_000_000;

    private static final long PAUSE_NANOS_MAX = 10_000_000_000L;

    private static final long LOG_EVERY_NANOS = 60_000_000_000L;

    /** Share of the limit of connections below which the alarm ends, in percent. */
    private static final int ALARM_ENDS_PERCENT = 90;

    /** An incoming connection, with the properties needed to decide whether to admit or evict it. */
    interface Connection {
        int port();

        InetAddress address();

        /** Time at which the connection was accepted or last received bytes. */
        long activeNanos();

        /** Starts closing the connection. {@link ConnectionBudget#closed} is called once it is closed. */
        void evict();
    }

    private final Supplier<Optional<Descriptors>> meter;
    private final LongSupplier clock;
    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private final Map<Integer, Set<Connection>> overflowByPort = new HashMap<>();

    /** Connections that are being closed to make room for new ones, and still hold their file descriptors. */
    private final Set<Connection> closing = new HashSet<>();

    private Descriptors descriptors = Descriptors.UNKNOWN;
    private long connections;
    private long connectionsMax = Integer.MAX_VALUE;
    private long measuredNanos;
    private long loggedNanos;
    private boolean isAlarmed;

    ConnectionBudget(Supplier<Optional<Descriptors>> meter, LongSupplier clock) {
        this.meter = meter;
        this.clock = clock;
        this.measuredNanos = clock.getAsLong() - MEASURE_EVERY_NANOS;
        this.loggedNanos = clock.getAsLong() - LOG_EVERY_NANOS;
    }

    /** Whether a new connection is admitted. If so, the caller must call {@link #closed} when it closes. */
    synchronized boolean admit(Connection connection, boolean hasMemory) {
        if (isExhausted() || !hasMemory) {
            warn(hasMemory);
            int size = hasMemory ? descriptors.poolSize() : Math.min(descriptors.poolSize(), POOL_WITHOUT_MEMORY);
            Set<Connection> pool = overflowByPort.computeIfAbsent(connection.port(), _ -> new HashSet<>());
            if (pool.size() >= size && !evictFor(connection, pool, size)) {
                return false;
            }
            pool.add(connection);
        } else {
            overflowByPort.clear();
        }
        connections++;
        byAddress.merge(connection.address(), 1, Integer::sum);
        return true;
    }

    private boolean evictFor(Connection newcomer, Set<Connection> pool, int size) {
        if (closing.size() >= size) {
            return false;
        }
        long now = clock.getAsLong();
        int many = byAddress.getOrDefault(newcomer.address(), 0) + size;
        Optional<Connection> victim = pool.stream()
                .filter(other -> now - other.activeNanos() >= IDLE_NANOS || byAddress.get(other.address()) > many)
                .max(Comparator.comparingLong(other -> now - other.activeNanos()));
        victim.ifPresent(other -> {
            pool.remove(other);
            closing.add(other);
            other.evict();
        });
        return victim.isPresent();
    }

    synchronized void closed(Connection connection) {
        connections--;
        byAddress.computeIfPresent(connection.address(), (_, count) -> count == 1 ? null : count - 1);
        overflowByPort.values().forEach(pool -> pool.remove(connection));
        closing.remove(connection);
    }

    /**
     * Whether incoming connections have reached their limit of file descriptors, and are still near it. The limit moves
     * with the process's own files, so a leak that has reached it may be just below it at the next heartbeat.
     */
    synchronized boolean isAlarmed() {
        return isExhausted() || isAlarmed;
    }

    /** Whether only the reserved descriptors are left. Raises or ends the alarm. */
    private boolean isExhausted() {
        measureIfDue();
        boolean isExhausted = connections >= connectionsMax;
        isAlarmed = isExhausted || (isAlarmed && connections >= connectionsMax / 100.0 * ALARM_ENDS_PERCENT);
        return isExhausted;
    }

    synchronized Descriptors descriptors() {
        measureIfDue();
        return descriptors;
    }

    private void measureIfDue() {
        long now = clock.getAsLong();
        long pauseNanos = descriptors.open() * PAUSE_NANOS_PER_DESCRIPTOR;
        if (now - measuredNanos >= Math.clamp(pauseNanos, MEASURE_EVERY_NANOS, PAUSE_NANOS_MAX)) {
            measuredNanos = now;
            meter.get().ifPresent(measured -> {
                descriptors = measured;
                long own = Math.max(0, measured.open() - connections);
                connectionsMax = measured.limit() - measured.reserve() - own;
            });
        }
    }

    private void warn(boolean hasMemory) {
        long now = clock.getAsLong();
        if (now - loggedNanos >= LOG_EVERY_NANOS) {
            loggedNanos = now;
            LOG.warn(
                    "The limit of {} leaves no room for more than {} connections, so new ones may be closed."
                            + " Most come from {}: check that client for a leak, or raise the limit ({})",
                    hasMemory ? descriptors.limit() + " open files" : "memory",
                    connections,
                    byAddress.entrySet().stream()
                            .max(Map.Entry.comparingByValue())
                            .map(most -> most.getKey().getHostAddress())
                            .orElse("no address"),
                    hasMemory ? "ulimit -n" : "of the container");
        }
    }
}
