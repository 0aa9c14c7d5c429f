package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.HostClient;

/**
 * Clients that write through both APIs, and record when. Each write has a marker of its own in its value or user name,
 * which a backup then has as plain bytes.
 */
final class MarkedWrites implements AutoCloseable {
    static final HostClient TEAM_A = new HostClient("team-a");

    private static final Pattern MARKER = Pattern.compile("marker-[a-z]+-\\d+-end");
    private static final long NEVER = Long.MAX_VALUE;

    private final LocalCluster cluster;
    private final Map<String, Span> written = new ConcurrentHashMap<>();
    private final Map<String, Span> deleted = new ConcurrentHashMap<>();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(6);

    /** @param acknowledgedMs {@link #NEVER} for a request that failed, or whose outcome is unknown */
    private record Span(long sentMs, long acknowledgedMs) {}

    private interface Client {
        void write(ServerProcess store, String marker);
    }

    /** Creates the keyspaces, and starts the clients. */
    MarkedWrites(LocalCluster cluster, long seed) {
        this.cluster = cluster;
        Http first = new Http(cluster.stores().getFirst().ports().url(), "");
        for (String keyspace : List.of("team-a", "team-b")) {
            cluster.await(
                    "the keyspace " + keyspace,
                    () -> first.send("PUT", "/v1/keyspaces/" + keyspace + "?quota_bytes=0", "")
                                            .status()
                                    / 100
                            == 2);
        }
        Random random = new Random(seed);
        start(
                "http",
                20,
                random,
                (store, marker) -> record(written, marker, () -> http(store, "PUT", "/v1/kv/" + key(marker), marker)));
        start(
                "keyspace",
                50,
                random,
                (store, marker) -> record(
                        written, marker, () -> http(store, "PUT", "/v1/keyspaces/team-b/kv/" + key(marker), marker)));
        start(
                "etcd",
                50,
                random,
                (store, marker) -> record(
                        written, marker, () -> etcd(new HostClient("localhost"), store, "kv/put", put(marker, ""))));
        start(
                "leased",
                200,
                random,
                (store, marker) -> record(written, marker, () -> {
                    String lease = TEAM_A.call(store.etcdPort(), "lease/grant", "{\"TTL\":3600}")
                            .path("ID")
                            .asText();
                    return !lease.isEmpty()
                            && etcd(TEAM_A, store, "kv/put", put(marker, ",\"lease\":\"" + lease + "\""));
                }));
        start(
                "user",
                1_000,
                random,
                (store, marker) -> record(
                        written,
                        marker,
                        () -> etcd(
                                TEAM_A,
                                store,
                                "auth/user/add",
                                "{\"name\":\"" + marker + "\",\"options\":{\"no_password\":true}}")));
        Deque<String> doomed = new ArrayDeque<>();
        start("doomed", 100, random, (store, marker) -> {
            if (record(written, marker, () -> http(store, "PUT", "/v1/kv/" + key(marker), marker))) {
                doomed.add(marker);
            }
            if (doomed.size() > 50) {
                String oldest = doomed.remove();
                record(deleted, oldest, () -> http(store, "DELETE", "/v1/kv/" + key(oldest), ""));
            }
        });
    }

    private void start(String kind, long pauseMs, Random seeds, Client client) {
        Random random = new Random(seeds.nextLong());
        AtomicInteger number = new AtomicInteger();
        var unused = clients.scheduleWithFixedDelay(
                () -> client.write(
                        cluster.stores().get(random.nextInt(cluster.stores().size())),
                        "marker-" + kind + "-" + number.incrementAndGet() + "-end"),
                0,
                pauseMs,
                TimeUnit.MILLISECONDS);
    }

    private static boolean record(Map<String, Span> spans, String marker, BooleanSupplier request) {
        long sentMs = System.currentTimeMillis();
        spans.put(marker, new Span(sentMs, NEVER));
        try {
            if (request.getAsBoolean()) {
                spans.put(marker, new Span(sentMs, System.currentTimeMillis()));
                return true;
            }
        } catch (UncheckedIOException | NoSuchElementException storeIsDown) {
            // The outcome stays unknown.
        }
        return false;
    }

    private static boolean http(ServerProcess store, String method, String path, String body) {
        return new Http(store.ports().url(), "").send(method, path, body).status() / 100 == 2;
    }

    private static boolean etcd(HostClient client, ServerProcess store, String call, String body) {
        return client.call(store.etcdPort(), call, body).has("header");
    }

    static String key(String marker) {
        return marker.replace("marker-", "").replace("-end", "").replace('-', '/');
    }

    private static String put(String marker, String more) {
        return "{\"key\":\"" + base64(key(marker)) + "\",\"value\":\"" + base64(marker) + "\"" + more + "}";
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The markers of a kind of client whose writes were acknowledged. */
    List<String> acknowledged(String kind) {
        return written.keySet().stream()
                .filter(marker -> marker.startsWith("marker-" + kind)
                        && written.get(marker).acknowledgedMs() != NEVER)
                .toList();
    }

    /** How a backup differs from the promise: every write acknowledged 2 s before a time, and none sent after it. */
    List<String> violations(Path backup, long timeMs) throws IOException {
        Set<String> found = MARKER.matcher(Files.readString(backup, StandardCharsets.ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        List<String> violations = new ArrayList<>();
        written.forEach((marker, write) -> {
            Span deletion = deleted.getOrDefault(marker, new Span(NEVER, NEVER));
            boolean required = write.acknowledgedMs() < timeMs - 2_000 && deletion.sentMs() > timeMs;
            boolean forbidden = write.sentMs() > timeMs || deletion.acknowledgedMs() < timeMs - 2_000;
            if (found.contains(marker) ? forbidden : required) {
                violations.add(marker + (required ? " is missing: " : " is there: ") + write + ", deleted " + deletion);
            }
        });
        return violations;
    }

    /** Ends the clients, and waits for their requests. */
    @Override
    public void close() {
        clients.close();
    }
}
