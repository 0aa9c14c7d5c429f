package dev.ashlar.acceptance.partial;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.EtcdLoad;
import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.HistoryCheck;
import dev.ashlar.acceptance.history.Operation;
import dev.ashlar.acceptance.history.Outcome;
import dev.ashlar.acceptance.workload.KvClient;
import dev.ashlar.acceptance.workload.Stores;
import dev.ashlar.acceptance.workload.Workload;

import static org.assertj.core.api.Assertions.assertThat;

/** The clients of one cell: recorded histories of both APIs, a renewed lease, and a probe for each store and kind of request. */
final class Clients implements AutoCloseable {
    private static final Duration PROBE_PAUSE = Duration.ofMillis(500);
    private static final long PAUSE_MS = 200;
    private static final List<String> KEYS = List.of("history-0", "history-1", "history-2");

    /** The key {@code probe}, for etcd's API. */
    private static final String KEY = "\"key\":\"cHJvYmU=\"";

    private final ServerProcess anyStore;
    private final History history = new History();
    private final KvClient client = new KvClient();
    private final Map<ServerProcess, List<Probe>> probes = new HashMap<>();
    private final String lease;
    private final EtcdLoad etcdLoad;
    private final Workload workload;

    Clients(LocalCluster cluster) {
        anyStore = cluster.stores().getFirst();
        FaultyCluster.api(anyStore).send("PUT", FaultyCluster.KEYSPACE, "");
        Http etcd = FaultyCluster.etcd(anyStore);
        // The histories begin with an empty keyspace.
        etcd.post("/kv/deleterange", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
        etcdLoad = new EtcdLoad(cluster, "", PAUSE_MS);
        Stores stores = new Stores(
                cluster.stores().stream().map(store -> store.ports().url()).toList(), "");
        workload = new Workload(stores, this::sendPaced, history, new AtomicLong(), KEYS, 3, 1);
        lease = "{\"ID\":" + etcd.post("/lease/grant", "{\"TTL\":10}").path("ID") + "}";
        for (ServerProcess store : cluster.stores()) {
            probes.put(
                    store,
                    requests(FaultyCluster.api(store), FaultyCluster.etcd(store)).entrySet().stream()
                            .map(kind -> new Probe(kind.getKey() + " at " + store.name(), PROBE_PAUSE, kind.getValue()))
                            .toList());
        }
    }

    private Outcome sendPaced(String url, String key, Call call, Duration timeout) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        return client.send(url, key, call, timeout);
    }

    /** A watch counts as served when it delivers an event, which the puts of all stores provide. */
    private Map<String, Runnable> requests(Http api, Http etcd) {
        Map<String, Runnable> kinds = new HashMap<>();
        kinds.put("put", () -> api.send("PUT", FaultyCluster.KEYSPACE + "/kv/probe", "v")
                .is(200));
        kinds.put("get", () -> api.send("GET", "/v1/kv/probe", "").is(200));
        kinds.put("waiting get", () -> api.send("GET", "/v1/kv/absent?wait=1s", "")
                .is(404));
        kinds.put("list", () -> api.get("/v1/kv?prefix=probe"));
        kinds.put("transaction", () -> api.post("/v1/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"probe\"}]}"));
        kinds.put("lock", () -> api.post("/v1/locks/probe", "{\"owner\":\"all\"}"));
        kinds.put("watch", () -> awaitLine(api.lines("/v1/watch?key=probe"), "event: put"));
        kinds.put(
                "keyspace watch",
                () -> awaitLine(api.lines(FaultyCluster.KEYSPACE + "/watch?key=probe"), "event: put"));
        kinds.put("etcd put", () -> etcd.post("/kv/put", "{" + KEY + ",\"value\":\"dg==\"}"));
        kinds.put("etcd range", () -> etcd.post("/kv/range", "{" + KEY + "}"));
        kinds.put("etcd keep-alive", () -> renewLease(etcd));
        kinds.put(
                "etcd watch",
                () -> awaitLine(etcd.postLines("/watch", "{\"create_request\":{" + KEY + "}}"), "\"events\""));
        return kinds;
    }

    private void renewLease(Http etcd) {
        JsonNode response = etcd.post("/lease/keepalive", lease);
        assertThat(response.at("/result/TTL").asLong())
                .as("the renewed lease: %s", response)
                .isPositive();
    }

    private static void awaitLine(Stream<String> lines, String text) {
        try (lines) {
            if (lines.noneMatch(line -> line.contains(text))) {
                throw new AssertionError("the watch has ended");
            }
        }
    }

    List<Probe> probes(Predicate<ServerProcess> stores) {
        return probes.entrySet().stream()
                .filter(entry -> stores.test(entry.getKey()))
                .flatMap(entry -> entry.getValue().stream())
                .toList();
    }

    /** Stops the clients, and checks that no acknowledged write or renewed lease is lost, and that no read was stale. */
    void stopAndCheck() throws InterruptedException {
        renewLease(FaultyCluster.etcd(anyStore));
        probes(_ -> true).forEach(Probe::stop);
        workload.close();
        for (String key : KEYS) {
            long beganNanos = System.nanoTime();
            Outcome last = client.send(anyStore.ports().url(), key, new Call.Get(), LocalCluster.WAIT_MAX);
            assertThat(last).isInstanceOfAny(Outcome.Found.class, Outcome.Absent.class);
            history.add(new Operation(0, key, new Call.Get(), last, beganNanos, System.nanoTime()));
        }
        HistoryCheck check = HistoryCheck.of(history, 1);
        assertThat(check.problems()).isEmpty();
        assertThat(check.acknowledgedWrites()).isPositive();
        etcdLoad.stopAndCheck();
        assertThat(etcdLoad.renewals()).isPositive();
    }

    @Override
    public void close() {
        probes(_ -> true).forEach(Probe::stop);
        etcdLoad.close();
        workload.close();
    }
}
