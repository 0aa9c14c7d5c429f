package dev.ashlar.acceptance.partial;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.acceptance.cluster.Cable;
import dev.ashlar.acceptance.cluster.ServerProcess;

/** The links between the processes of one cluster: a {@link Cable} to each, and faults between pairs of them. Thread-safe. */
final class Network implements AutoCloseable {
    static final int SLOW_BYTES_PER_S = 2_000_000;
    private static final long SLOW_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Domain of the names that faults.c resolves. */
    private static final String DOMAIN = ".ashlar.test";

    private final Map<String, Cable> cables = new ConcurrentHashMap<>();
    private final Map<String, String> namesBySource = new ConcurrentHashMap<>();

    /** Times at which the two directions of the slow link are idle again. */
    private final AtomicLong inboundIdleNanos = new AtomicLong(System.nanoTime());

    private final AtomicLong outboundIdleNanos = new AtomicLong(System.nanoTime());

    private volatile Set<String> cutPair = Set.of();
    private volatile String slow = "";

    /** Connects a process that has not started yet. */
    void attach(String name, Map<String, String> environment) {
        String source = "127.0.2." + (cables.size() + 1);
        namesBySource.put(source, name);
        environment.put("FAULT_SOURCE", source);
        // The ports differ, so all cables can share one address.
        cables.put(name, Cable.to(0, environment, (dialer, isInbound, bytes) -> {
            String peer = namesBySource.getOrDefault(dialer.getHostAddress(), "a client");
            pass(isInbound ? peer : name, isInbound ? name : peer, bytes);
        }));
        environment.put("FAULT_DNS_ADDRESS", environment.get("ASHLAR_ADVERTISE_HOST"));
        environment.put("ASHLAR_ADVERTISE_HOST", name + DOMAIN);
        environment.compute("ASHLAR_COORDINATORS", (_, urls) -> urls.replace("127.0.0.1", "coordinators" + DOMAIN));
    }

    private void pass(String from, String to, int bytes) throws InterruptedException {
        if (from.equals(to)) {
            return;
        }
        awaitLink(Set.of(from, to));
        if (slow.equals(from) || slow.equals(to)) {
            long nowNanos = System.nanoTime();
            long sentNanos = (slow.equals(to) ? inboundIdleNanos : outboundIdleNanos)
                    .updateAndGet(idle -> Math.max(idle, nowNanos) + bytes * 1_000_000_000L / SLOW_BYTES_PER_S);
            TimeUnit.NANOSECONDS.sleep(Math.max(SLOW_DELAY_NANOS, sentNanos - nowNanos));
        }
    }

    private synchronized void awaitLink(Set<String> pair) throws InterruptedException {
        while (cutPair.equals(pair)) {
            wait();
        }
    }

    /** Stalls all bytes between two processes. */
    void cut(ServerProcess one, ServerProcess other) {
        cutPair = Set.of(one.name(), other.name());
    }

    /** Stalls the connections that others open to a process, but not those that it opens. */
    void cutInbound(ServerProcess process) {
        cables.get(process.name()).cut();
    }

    /** Makes a proxy respond to the HTTP requests that peers send to a process. */
    void respondInPlaceOf(ServerProcess process, boolean responds) {
        cables.get(process.name()).replaceResponses(responds);
    }

    void slowDown(ServerProcess process) {
        slow = process.name();
    }

    synchronized void repair() {
        cutPair = Set.of();
        slow = "";
        cables.values().forEach(Cable::mend);
        notifyAll();
    }

    @Override
    public void close() {
        repair();
        cables.values().forEach(Cable::close);
    }
}
