package dev.ashlar.acceptance.etcd;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Writers, readers, lease holders and watches that use the empty keyspace {@code default} through all stores. They record
 * a {@link KeyspaceHistory}.
 */
public final class EtcdLoad implements AutoCloseable {
    private static final int WRITERS = 4;
    private static final int READERS = 2;
    private static final int HOLDERS = 2;
    private static final int KEYS = 5;
    private static final long TTL_S = 4;
    private static final long SEED = 14;

    private final EtcdCluster etcd;
    private final long pauseMs;
    private final KeyspaceHistory history = new KeyspaceHistory();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicInteger renewals = new AtomicInteger();
    private final List<WatchedHistory> watches;
    private final List<Thread> clients = new ArrayList<>();

    /**
     * Starts the clients.
     *
     * @param token of Ashlar; empty for none
     * @param pauseMs of each writer and reader between its requests
     */
    public EtcdLoad(LocalCluster cluster, String token, long pauseMs) {
        this.etcd = new EtcdCluster(cluster, token);
        this.pauseMs = pauseMs;
        long first = etcd.put(cluster.stores().getFirst(), "key-0", "first");
        assertThat(first).as("revision of the first write").isPositive();
        history.wrote(0, first, base64("key-0"), base64("first"));
        watches = cluster.stores().stream()
                .map(store -> new WatchedHistory(etcd, store, first))
                .toList();
        etcd.impatient(true);
        for (int i = 0; i < WRITERS + READERS + HOLDERS; i++) {
            int id = i;
            clients.add(Thread.ofVirtual().start(() -> run(id)));
        }
    }

    /** Waits until so many further writes are acknowledged. */
    public void awaitWrites(int more) {
        int enough = history.writes() + more;
        etcd.cluster().await("further writes by etcd's API", () -> history.writes() >= enough);
    }

    /** Number of acknowledged keep-alives. */
    public int renewals() {
        return renewals.get();
    }

    /** Stops the clients and checks what they were told. All stores must run. */
    public void stopAndCheck() throws InterruptedException {
        stop.set(true);
        for (Thread client : clients) {
            client.join();
        }
        etcd.impatient(false);
        long last = etcd.put(etcd.cluster().stores().getFirst(), "key-0", "last");
        etcd.cluster().await("all watches to get the last change", () -> watches.stream()
                .allMatch(watch -> watch.last() >= last || !watch.problem().isEmpty()));
        watches.forEach(WatchedHistory::close);
        assertThat(watches).extracting(WatchedHistory::problem).containsOnly("");
        assertThat(history.problems(watches.stream().map(WatchedHistory::events).toList()))
                .isEmpty();
    }

    @Override
    public void close() {
        stop.set(true);
        watches.forEach(WatchedHistory::close);
    }

    @Override
    public String toString() {
        return "etcd API: " + history.writes() + " writes and " + history.reads() + " reads";
    }

    private void run(int id) {
        Random own = new Random(SEED + id);
        for (int i = 0; !stop.get(); i++) {
            try {
                if (id < WRITERS) {
                    write(any(own), "key-" + own.nextInt(KEYS), "value " + id + "-" + i);
                } else if (id < WRITERS + READERS) {
                    read(any(own), "key-" + own.nextInt(KEYS));
                } else {
                    holdALease(own);
                }
                pause(pauseMs);
            } catch (UncheckedIOException down) {
                pause(50);
            }
        }
    }

    private ServerProcess any(Random random) {
        List<ServerProcess> stores = etcd.cluster().stores();
        return stores.get(random.nextInt(stores.size()));
    }

    private static void pause(long ms) {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(ServerProcess store, String key, String value) {
        long before = history.acknowledged();
        long revision = etcd.put(store, key, value);
        if (revision != 0) { // Otherwise it was refused, or nobody knows.
            history.wrote(before, revision, base64(key), base64(value));
        }
    }

    /** Returns whether there is such a key; true when nobody knows. */
    private boolean read(ServerProcess store, String key) {
        long before = history.acknowledged();
        JsonNode answer = etcd.call(store, "kv/range", "{\"key\":\"" + base64(key) + "\"}");
        long revision = answer.path("header").path("revision").asLong();
        if (revision == 0) {
            return true;
        }
        String value = answer.path("kvs").path(0).path("value").asText("");
        history.read(before, revision, base64(key), value);
        return !value.isEmpty();
    }

    /** Keeps a key with a lease alive until the key is gone, which must not be before the lease may end. */
    private void holdALease(Random own) {
        long sentNanos = System.nanoTime();
        String lease = etcd.call(any(own), "lease/grant", "{\"TTL\":" + TTL_S + "}")
                .path("ID")
                .asText("");
        // A put whose answer is lost may come late, so no two leases share a key.
        String key = "leased/" + lease;
        if (lease.isEmpty() || !putWithLease(any(own), key, lease)) {
            pause(50);
            return;
        }
        long aliveUntilNanos = sentNanos + TimeUnit.SECONDS.toNanos(TTL_S);
        while (!stop.get()) {
            pause(200);
            try {
                long nowNanos = System.nanoTime();
                JsonNode answer = etcd.call(any(own), "lease/keepalive", "{\"ID\":" + lease + "}")
                        .path("result");
                if (answer.path("TTL").asLong() > 0) {
                    renewals.incrementAndGet();
                    aliveUntilNanos = nowNanos + TimeUnit.SECONDS.toNanos(TTL_S);
                }
                if (!read(any(own), key)) {
                    history.missed(lease, aliveUntilNanos, System.nanoTime());
                    return;
                }
            } catch (UncheckedIOException down) {
                pause(50);
            }
        }
    }

    private boolean putWithLease(ServerProcess store, String key, String lease) {
        long before = history.acknowledged();
        String value = base64("of lease " + lease);
        long revision = etcd.call(
                        store,
                        "kv/put",
                        "{\"key\":\"" + base64(key) + "\",\"value\":\"" + value + "\",\"lease\":" + lease + "}")
                .path("header")
                .path("revision")
                .asLong();
        if (revision != 0) {
            history.wrote(before, revision, base64(key), value);
        }
        return revision != 0;
    }
}
