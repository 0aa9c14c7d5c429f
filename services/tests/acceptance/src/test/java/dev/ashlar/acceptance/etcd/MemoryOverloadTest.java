package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.HeavyClient.Outcome;
import dev.ashlar.acceptance.etcd.HeavyClient.Pace;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static dev.ashlar.acceptance.etcd.HeavyClient.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Hundreds of clients send the largest requests of both APIs and ask for the largest responses, some of them reading slowly or
 * not at all. The stores have the memory of the manifests, and one of them has no replica, so it forwards everything.
 */
@Tag("campaign")
@Isolated
class MemoryOverloadTest {
    private static final long SEED = Long.getLong("ashlar.seed", 1);
    private static final Duration LOAD = Duration.ofSeconds(Long.getLong("ashlar.overload.seconds", 45));
    private static final int CLIENTS_PER_KIND = 18;
    private static final int CONTAINER_MIB = 768;
    /** Longest time without a response for the small client: an election or two, by the {@link FairClock}. */
    private static final Duration GAP_MAX = Duration.ofSeconds(20);

    private static final String BIG = "big";
    private static final String BIG_HOST = "Host: big\r\n";
    private static final String ANY_HOST = "Host: localhost\r\n";
    private static final String KV = "/etcdserverpb.KV/";
    private static final String WATCH = "/etcdserverpb.Watch/Watch";
    private static final byte[] NONE = {};

    private static final Settings MANIFESTS = new Settings() {
        @Override
        public void apply(String name, Map<String, String> environment) {
            EtcdCluster.SETTINGS.apply(name, environment);
            if (name.startsWith("store-")) {
                String twelfth = Long.toString(((long) CONTAINER_MIB << 20) / 12);
                environment.put("ASHLAR_BLOCK_CACHE_BYTES", twelfth);
                environment.put("ASHLAR_MEMTABLE_BYTES", twelfth);
                environment.put("MALLOC_ARENA_MAX", "2");
            }
        }

        @Override
        public OptionalInt storeHeapMib() {
            return OptionalInt.of(CONTAINER_MIB * 40 / 100);
        }
    };

    private interface Call {
        Outcome send(HeavyClient client, ServerProcess store) throws IOException;
    }

    /** A call, and the pause after it. Writers pause long, since the disk is not under test. */
    private record Kind(String name, Duration pause, Call call) {}

    private final Random seeds = new Random(SEED);
    private final byte[] etcdValue = bytes(1_500_000);
    private final byte[] httpValue = bytes(1 << 20);
    private final byte[] listValue = bytes(100_000);
    /** Calls by kind, pace and outcome. */
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    private final List<HeavyClient> open = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean isOver;

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        seeds.nextBytes(bytes);
        return bytes;
    }

    @Test
    void noStoreDiesAndASmallClientOfAnotherKeyspaceIsServedThroughout() throws Exception {
        try (LocalCluster cluster = LocalCluster.start("memory-overload", new ClusterSize(4, 1, 1), MANIFESTS)) {
            fill(cluster);
            List<Kind> kinds = kinds();

            List<String> smallFaults;
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                try {
                    for (Kind kind : kinds) {
                        for (int i = 0; i < CLIENTS_PER_KIND; i++) {
                            Pace pace = i % 6 == 0 ? Pace.STALLED : i % 6 == 1 ? Pace.SLOW : Pace.FAST;
                            Random random = new Random(seeds.nextLong());
                            threads.execute(() -> repeat(kind, pace, cluster.stores(), random));
                        }
                    }
                    smallFaults = smallClient(cluster.stores());
                } finally {
                    stop(threads);
                }
            }

            counts.forEach((what, count) -> System.out.println(count + " " + what));
            assertThat(cluster.stores()).as("stores, with seed %d", SEED).allMatch(ServerProcess::isAlive, "is alive");
            checkResidentMemory(cluster.stores());
            assertThat(smallFaults).as("faults of the small client").isEmpty();
            assertThat(counts.keySet())
                    .as("responses of clients that read")
                    .noneMatch(what -> what.endsWith(Pace.FAST + " " + Outcome.DROPPED));
            assertThat(counts.keySet())
                    .as("outcomes under load")
                    .anyMatch(what -> what.endsWith(Outcome.REFUSED.name()))
                    .anyMatch(what -> what.startsWith("watch ") && what.endsWith(Outcome.SERVED.name()));
            // Refusals are for overload alone: afterwards each call is served again, also by the store without a
            // replica.
            for (ServerProcess store : cluster.stores()) {
                kinds.stream()
                        .filter(kind ->
                                !kind.name().endsWith("watch") && !kind.name().equals("snapshot"))
                        .forEach(kind -> awaitServed(cluster, store, kind));
            }
            for (String pool : List.of("request_bytes", "response_bytes", "session_bytes")) {
                String reserved = "ashlar_budget_reserved{resource=\"" + pool + "\"}";
                cluster.await(reserved + " to be 0", () -> cluster.metric(cluster.stores(), reserved) == 0);
            }
        }
    }

    private static void checkResidentMemory(List<ServerProcess> stores) throws IOException {
        for (ServerProcess store : stores) {
            long peakMib = Files.readAllLines(Path.of("/proc/" + store.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .sum();
            System.out.println(store.name() + " had at most " + peakMib + " MiB resident");
            // The manifests run native stores. A JVM has its compiler and its classes on top.
            if (Boolean.getBoolean("ashlar.acceptance.native")) {
                assertThat(peakMib).as("resident MiB of %s", store.name()).isBetween(1L, (long) CONTAINER_MIB);
            }
        }
    }

    // ---- The heavy clients

    private List<Kind> kinds() {
        Duration reads = Duration.ofMillis(500);
        Duration writes = Duration.ofSeconds(20);
        byte[] list = message(1, "list/", 2, "list0");
        byte[] getLarge = message(1, message(1, "large"));
        byte[] smallPut = message(2, message(1, "small", 2, "v"));
        String jsonList = "{\"key\":\"" + base64("list/") + "\",\"range_end\":\"" + base64("list0") + "\"}";
        String jsonWatch = "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\",\"prev_kv\":true}}";
        String httpGets = String.join(",", Collections.nCopies(4, "{\"op\":\"get\",\"key\":\"big/0\"}"));
        String item = "{\"op\":\"put\",\"key\":\"batch\",\"value\":\""
                + Base64.getEncoder().encodeToString(httpValue) + "\"}";
        return List.of(
                grpc("range", reads, KV + "Range", list),
                grpc("range-stream", reads, KV + "RangeStream", list),
                grpc("get", reads, KV + "Range", message(1, "large")),
                grpc("read-txn", reads, KV + "Txn", message(2, message(1, list))),
                grpc("write-txn", reads, KV + "Txn", message(2, smallPut, 2, getLarge, 2, getLarge, 2, getLarge)),
                grpc("put", writes, KV + "Put", message(1, "large", 2, etcdValue, 4, 1)),
                grpc("watch", reads, WATCH, message(1, message(1, "\0", 2, "\0", 6, 1))),
                grpc("long-watch", reads, WATCH, message(1, message(1, etcdValue))),
                grpc("snapshot", reads, "/etcdserverpb.Maintenance/Snapshot", NONE),
                json("json-range", reads, "kv/range", jsonList),
                json("json-watch", reads, "watch", jsonWatch),
                http("http-get", reads, "GET /v1/kv/big/0", "", NONE),
                http("http-put", writes, "PUT /v1/kv/big/0", "", httpValue),
                http("http-list", reads, "GET /v1/kv?prefix=big/&limit=10000", "", NONE),
                http("http-export", reads, "GET /v1/kv?prefix=big/", "Accept: application/x-ndjson\r\n", NONE),
                http("http-txn", reads, "POST /v1/txn", "", ("{\"then\":[" + httpGets + "]}").getBytes(UTF_8)),
                http(
                        "http-write-txn",
                        reads,
                        "POST /v1/txn",
                        "",
                        ("{\"then\":[" + httpGets + ",{\"op\":\"put\",\"key\":\"txn\",\"text\":\"v\"}]}")
                                .getBytes(UTF_8)),
                http("keyspace-watch", reads, "GET /v1/keyspaces/" + BIG + "/watch?prefix=", "", NONE),
                http("http-batch", writes, "POST /v1/batch", "", ("{\"items\":[" + item + "]}").getBytes(UTF_8)),
                http("http-watch", reads, "GET /v1/watch?prefix=", "", NONE));
    }

    private static Kind grpc(String name, Duration pause, String path, byte[] request) {
        return new Kind(name, pause, (client, store) -> client.grpc(store.etcdPort(), BIG, path, request));
    }

    private static Kind json(String name, Duration pause, String path, String request) {
        byte[] body = request.getBytes(UTF_8);
        return new Kind(
                name, pause, (client, store) -> client.http(store.etcdPort(), "POST /v3/" + path, BIG_HOST, body));
    }

    private static Kind http(String name, Duration pause, String target, String headers, byte[] body) {
        String all = ANY_HOST + "Content-Type: application/json\r\n" + headers;
        return new Kind(
                name, pause, (client, store) -> client.http(store.ports().http(), target, all, body));
    }

    private void repeat(Kind kind, Pace pace, List<ServerProcess> stores, Random random) {
        while (!isOver) {
            HeavyClient client = new HeavyClient(pace);
            open.add(client);
            String outcome;
            try (client) {
                outcome = isOver
                        ? "NOT SENT"
                        : kind.call()
                                .send(client, stores.get(random.nextInt(stores.size())))
                                .name();
            } catch (IOException broken) {
                // Watches last until the end.
                outcome = !isOver ? "BROKEN" : client.received() > 0 ? "OPEN AND SERVED" : "OPEN";
            }
            open.remove(client);
            counts.merge(kind.name() + " " + pace + " " + outcome, 1, Integer::sum);
            LockSupport.parkNanos(random.nextLong(2 * kind.pause().toNanos()));
        }
    }

    private void stop(ExecutorService threads) throws IOException {
        isOver = true;
        for (HeavyClient client : List.copyOf(open)) {
            client.close();
        }
        var unused = threads.shutdownNow();
    }

    private void fill(LocalCluster cluster) {
        ServerProcess store = cluster.stores().getFirst();
        List<Kind> steps = new ArrayList<>();
        for (String keyspace : List.of(BIG, "small")) {
            steps.add(http(keyspace, Duration.ZERO, "PUT /v1/keyspaces/" + keyspace + "?quota_bytes=0", "", NONE));
        }
        for (int i = 0; i < 110; i++) {
            steps.add(grpc("list", Duration.ZERO, KV + "Put", message(1, "list/" + i, 2, listValue)));
        }
        steps.add(grpc("large", Duration.ZERO, KV + "Put", message(1, "large", 2, etcdValue)));
        for (int i = 0; i < 8; i++) {
            steps.add(http("big", Duration.ZERO, "PUT /v1/kv/big/" + i, "", httpValue));
        }
        steps.forEach(step -> awaitServed(cluster, store, step));
    }

    private static void awaitServed(LocalCluster cluster, ServerProcess store, Kind kind) {
        cluster.await(store.name() + " to serve " + kind.name(), () -> {
            try (HeavyClient client = new HeavyClient(Pace.FAST)) {
                return kind.call().send(client, store) == Outcome.SERVED;
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        });
    }

    // ---- The small client

    /** Writes and reads a key through each store in turn, while the load lasts. Returns what has gone wrong. */
    private static List<String> smallClient(List<ServerProcess> stores) {
        HostClient client = new HostClient("small");
        List<String> faults = new ArrayList<>();
        long end = System.nanoTime() + LOAD.toNanos();
        Duration longest = Duration.ZERO;
        int round = 0;
        for (;
                (System.nanoTime() - end < 0 || round < stores.size())
                        && stores.stream().allMatch(ServerProcess::isAlive);
                round++) {
            ServerProcess store = stores.get(round % stores.size());
            FairClock clock = new FairClock(stores);
            String problem;
            Duration took;
            do {
                problem = putAndGet(client, store, "value " + round);
                took = clock.elapsed();
                if (problem.contains("too many requests")) {
                    faults.add(store.name() + " refused it: " + problem);
                }
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            } while (!problem.isEmpty() && store.isAlive() && took.compareTo(GAP_MAX) < 0);
            if (took.compareTo(GAP_MAX) >= 0) {
                faults.add(store.name() + " did not serve it for " + took.toSeconds() + " s: " + problem);
            }
            longest = took.compareTo(longest) > 0 ? took : longest;
        }
        System.out.println("the small client made " + round + " rounds, the longest in " + longest.toMillis() + " ms");
        return faults;
    }

    /** Returns the error; empty when there is none. */
    private static String putAndGet(HostClient client, ServerProcess store, String value) {
        try {
            JsonNode put = client.call(store, "kv/put", "{\"key\":\"aw==\",\"value\":\"" + base64(value) + "\"}");
            JsonNode got = put.has("header") ? client.call(store, "kv/range", "{\"key\":\"aw==\"}") : put;
            return got.path("kvs").path(0).path("value").asText().equals(base64(value)) ? "" : got.toString();
        } catch (RuntimeException broken) {
            return broken.toString();
        }
    }
}
