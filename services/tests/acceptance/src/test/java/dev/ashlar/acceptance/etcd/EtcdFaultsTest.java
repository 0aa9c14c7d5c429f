package dev.ashlar.acceptance.etcd;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads, writes, leases and watches through all stores while stores are killed, frozen and cut off. {@link KeyspaceHistory}
 * says what must hold.
 *
 * <p>{@code -Dashlar.etcd.rounds} is the number of faults.
 */
@Tag("campaign")
class EtcdFaultsTest {
    private static final int ROUNDS = Integer.getInteger("ashlar.etcd.rounds", 6);
    private static final int WRITERS = 4;
    private static final int READERS = 2;
    private static final int HOLDERS = 2;
    private static final int KEYS = 5;
    private static final int MORE_WRITES = 60;
    private static final long TTL_S = 4;
    private static final long SEED = 14;

    private enum Fault {
        KILL,
        FREEZE,
        CUT
    }

    private final Random random = new Random(SEED);
    private final KeyspaceHistory history = new KeyspaceHistory();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicInteger renewals = new AtomicInteger();

    @Test
    void historiesAreLinearizable() throws InterruptedException {
        try (EtcdCluster etcd = EtcdCluster.startWithCables("etcd-faults").finalized()) {
            List<ServerProcess> stores = etcd.cluster().stores();
            long first = etcd.put(stores.getFirst(), "key-0", "first");
            history.wrote(0, first, base64("key-0"), base64("first"));
            List<WatchedHistory> watches = stores.stream()
                    .map(store -> new WatchedHistory(etcd, store, first))
                    .toList();
            etcd.impatient(true);
            List<Thread> load = new ArrayList<>();
            for (int i = 0; i < WRITERS + READERS + HOLDERS; i++) {
                int id = i;
                load.add(Thread.ofVirtual().start(() -> run(etcd, id)));
            }
            for (int round = 0; round < ROUNDS; round++) {
                ServerProcess leader = etcd.cluster().leaderOf("any");
                Fault fault = Fault.values()[round % Fault.values().length];
                // Each kind of fault meets a leader first, then any store.
                boolean any = round / Fault.values().length % 2 == 1;
                suffer(etcd, fault, any ? stores.get(random.nextInt(stores.size())) : leader);
            }
            stop.set(true);
            for (Thread thread : load) {
                thread.join();
            }
            etcd.impatient(false);
            long last = etcd.put(stores.getFirst(), "key-0", "last");
            etcd.cluster().await("all watches to get the last change", () -> watches.stream()
                    .allMatch(watch -> watch.last() >= last || !watch.problem().isEmpty()));
            watches.forEach(WatchedHistory::close);
            assertThat(watches).extracting(WatchedHistory::problem).containsOnly("");
            assertThat(history.problems(
                            watches.stream().map(WatchedHistory::events).toList()))
                    .isEmpty();
            assertThat(renewals).as("leases were held").hasValueGreaterThan(ROUNDS);
            System.err.println("etcd API: " + history.writes() + " writes and " + history.reads() + " reads through "
                    + ROUNDS + " faults");
        }
    }

    private void suffer(EtcdCluster etcd, Fault fault, ServerProcess victim) {
        switch (fault) {
            case KILL -> victim.kill();
            case FREEZE -> victim.freeze();
            case CUT -> etcd.cable(victim).cut();
        }
        awaitWrites(etcd);
        switch (fault) {
            case KILL -> {
                victim.start();
                etcd.cluster().awaitReady(victim);
            }
            case FREEZE -> victim.thaw();
            case CUT -> etcd.cable(victim).mend();
        }
        awaitWrites(etcd);
    }

    private void awaitWrites(EtcdCluster etcd) {
        int enough = history.writes() + MORE_WRITES;
        etcd.cluster().await("further writes", () -> history.writes() >= enough);
    }

    private void run(EtcdCluster etcd, int id) {
        Random own = new Random(SEED + id);
        for (int i = 0; !stop.get(); i++) {
            try {
                if (id < WRITERS) {
                    write(etcd, any(etcd, own), "key-" + own.nextInt(KEYS), "value " + id + "-" + i);
                } else if (id < WRITERS + READERS) {
                    read(etcd, any(etcd, own), "key-" + own.nextInt(KEYS));
                } else {
                    holdALease(etcd, own);
                }
            } catch (UncheckedIOException down) {
                pause(50);
            }
        }
    }

    private static ServerProcess any(EtcdCluster etcd, Random random) {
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

    private void write(EtcdCluster etcd, ServerProcess store, String key, String value) {
        long before = history.acknowledged();
        long revision = etcd.put(store, key, value);
        if (revision != 0) { // Otherwise it was refused, or nobody knows.
            history.wrote(before, revision, base64(key), base64(value));
        }
    }

    /** Returns whether there is such a key; true when nobody knows. */
    private boolean read(EtcdCluster etcd, ServerProcess store, String key) {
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
    private void holdALease(EtcdCluster etcd, Random own) {
        long sentNanos = System.nanoTime();
        String lease = etcd.call(any(etcd, own), "lease/grant", "{\"TTL\":" + TTL_S + "}")
                .path("ID")
                .asText("");
        // A put whose answer is lost may come late, so no two leases share a key.
        String key = "leased/" + lease;
        if (lease.isEmpty() || !putWithLease(etcd, any(etcd, own), key, lease)) {
            pause(50);
            return;
        }
        long aliveUntilNanos = sentNanos + TimeUnit.SECONDS.toNanos(TTL_S);
        while (!stop.get()) {
            pause(200);
            try {
                long nowNanos = System.nanoTime();
                JsonNode answer = etcd.call(any(etcd, own), "lease/keepalive", "{\"ID\":" + lease + "}")
                        .path("result");
                if (answer.path("TTL").asLong() > 0) {
                    renewals.incrementAndGet();
                    aliveUntilNanos = nowNanos + TimeUnit.SECONDS.toNanos(TTL_S);
                }
                if (!read(etcd, any(etcd, own), key)) {
                    history.missed(lease, aliveUntilNanos, System.nanoTime());
                    return;
                }
            } catch (UncheckedIOException down) {
                pause(50);
            }
        }
    }

    private boolean putWithLease(EtcdCluster etcd, ServerProcess store, String key, String lease) {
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
