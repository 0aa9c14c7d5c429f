package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Failures;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.route.LeaderMap;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.error.ErrorCode;

/**
 * Reads a cluster by the routes below {@code /v1/archive}. Requests go directly to the replicas of a shard, first to the
 * one that gave the last mark. Each replica is asked once: a retry would make the mark late, and
 * only the refusals of all replicas prove that entries are gone.
 */
final class StoreClient implements Source {
    private static final int STATUS_MS = 2_000;

    /** A later mark would recover no target. */
    private static final int MARK_MS = (int) Cut.PRECISION_MS;

    private static final int ENTRIES_MS = 5_000;

    /** A store flushes its state before the first byte of a checkpoint. */
    private static final int CHECKPOINT_MS = 120_000;

    /** How long a store that did not respond is left out, so that it delays one request and not all. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int BODY_BYTES_MAX = 16 << 20;

    private final Connection connection;
    private final ApiClient http;
    private final Predicate<String> resolves;
    private final Map<Integer, URI> leaders = new ConcurrentHashMap<>();
    private final Map<URI, Long> silentSinceNanos = new ConcurrentHashMap<>();
    private volatile Map<Integer, List<URI>> replicas = Map.of();

    /** The cluster that was discovered last; empty while any cluster is accepted. */
    private volatile String followed = "";

    /** A response with another status than 200. */
    private static final class Refusal extends IOException {
        private static final long serialVersionUID = 1;

        private final int status;

        /** The error code; empty in the response of a proxy. */
        private final String code;

        /** The address of the leader, if the store has named one. */
        private final String leader;

        private final boolean isOfOtherCluster;

        Refusal(String message, int status, String code, HttpHeaders headers) {
            super(message);
            this.status = status;
            this.code = code;
            this.leader = headers.firstValue("Ashlar-Leader").orElse("");
            this.isOfOtherCluster = headers.allValues(ClusterHeader.NAME).contains(ClusterHeader.OTHER);
        }
    }

    @FunctionalInterface
    private interface Request<T> {
        T to(URI store) throws IOException;
    }

    /** @param resolves whether a host name resolves now, without any cache */
    StoreClient(Connection connection, Predicate<String> resolves) {
        this.resolves = resolves;
        this.connection = connection;
        this.http = ApiClient.impatient(connection);
    }

    @Override
    public Cluster discover() throws IOException {
        JsonValue view = JsonValue.parse(first(connection.endpoints(), this::view, new ArrayList<>()));
        LeaderMap map = LeaderMap.parse(view);
        List<URI> stores = map.urls(connection);
        Map<Integer, List<URI>> found = new HashMap<>();
        map.voters(view)
                .forEach((shard, voters) -> found.put(
                        shard, voters.stream().map(stores::get).distinct().toList()));
        int shards = map.leaderOfShard().size();
        String id = view.path("cluster_id").asText();
        if (shards == 0 || !id.matches("[\\w-]{1,64}")) {
            throw new IOException("the cluster has no shards yet");
        }
        replicas = found;
        silentSinceNanos.keySet().retainAll(stores);
        followed = id;
        return new Cluster(id, shards);
    }

    /** Another cluster replaces the followed one only if DNS leads to it, and never at an address that was only kept. */
    private byte[] view(URI store) throws IOException {
        try {
            return get(store, followed, "/v1/cluster", STATUS_MS);
        } catch (Refusal refusal) {
            if (!refusal.isOfOtherCluster || !resolves.test(store.getHost())) {
                throw refusal;
            }
            followed = "";
            return get(store, followed, "/v1/cluster", STATUS_MS);
        }
    }

    @Override
    public Mark mark(String clusterId, int shard) throws IOException {
        return first(
                candidates(shard),
                store -> {
                    Mark mark = Mark.decode(get(
                            store,
                            clusterId,
                            path(clusterId, shard, "marks") + "&now=" + System.currentTimeMillis(),
                            MARK_MS));
                    leaders.put(shard, store);
                    return mark;
                },
                new ArrayList<>());
    }

    @Override
    public EntryRun entries(String clusterId, int shard, long after, long until) throws IOException {
        String path = path(clusterId, shard, "entries") + "&after=" + after + "&until=" + until;
        List<IOException> failures = new ArrayList<>();
        try {
            return first(
                    candidates(shard), store -> EntryRun.decode(get(store, clusterId, path, ENTRIES_MS)), failures);
        } catch (IOException failed) {
            long gone = failures.stream()
                    .filter(each -> each instanceof Refusal refusal && refusal.code.equals(ErrorCode.COMPACTED.code()))
                    .count();
            throw gone == 0
                    ? failed
                    : new ReleasedException(
                            "the stores no longer have entry " + (after + 1) + " of shard " + shard,
                            gone >= replicas.getOrDefault(shard, List.of()).size());
        }
    }

    @Override
    public InputStream checkpoint(String clusterId, int shard) throws IOException {
        String path = path(clusterId, shard, "checkpoints");
        return first(
                candidates(shard),
                store -> send(store, getOf(clusterId, path), CHECKPOINT_MS).body(),
                new ArrayList<>());
    }

    /**
     * Tells the replicas of the first shard what the archive can recover. Their heartbeats carry it to the live view.
     *
     * @return how far this clock is at least ahead of the nearest clock of a store; empty if no store has sent its time
     */
    Optional<Duration> report(String clusterId, ArchiveStatus status) {
        String path = "/v1/archive?cluster=" + clusterId + "&from=" + status.fromMs() + "&to=" + status.toMs()
                + "&gaps=" + status.gaps();
        Map<String, String> headers =
                Map.of(ClusterHeader.NAME, clusterId, ArchiveWarning.HEADER, String.join(",", status.warnings()));
        List<Duration> ahead = new ArrayList<>();
        for (URI store : candidates(0)) {
            try {
                long sentMs = System.currentTimeMillis();
                HttpResponse<InputStream> response =
                        send(store, new Call("PUT", path, headers, Optional.empty()), STATUS_MS);
                var unused = bytes(response);
                long storeMs = response.headers()
                        .firstValueAsLong(ArchiveWarning.CLOCK_HEADER)
                        .orElse(0);
                if (storeMs > 0) {
                    // The store has read its clock at some time during the request, so a slow response is no skew.
                    long ownMs = Math.max(sentMs, Math.min(storeMs, System.currentTimeMillis()));
                    ahead.add(Duration.ofMillis(ownMs - storeMs));
                }
            } catch (IOException | NumberFormatException failed) {
                // The next report follows in seconds, and the polls log what is wrong with the stores.
            }
        }
        return ahead.stream().min(Comparator.comparing(Duration::abs));
    }

    private static String path(String clusterId, int shard, String what) {
        return "/v1/archive/" + what + "/" + shard + "?cluster=" + clusterId;
    }

    private List<URI> candidates(int shard) {
        URI leader = leaders.get(shard);
        List<URI> all = replicas.getOrDefault(shard, List.of());
        List<URI> responsive = all.stream()
                .filter(store -> !isSilent(store))
                .sorted(Comparator.<URI, Boolean>comparing(silentSinceNanos::containsKey)
                        .thenComparing(store -> !store.equals(leader)))
                .toList();
        return responsive.isEmpty() ? all : responsive;
    }

    private boolean isSilent(URI store) {
        Long sinceNanos = silentSinceNanos.get(store);
        return sinceNanos != null && System.nanoTime() - sinceNanos < SILENT_NANOS;
    }

    /** The first result of the stores, which are asked in turn, and a leader that one of them names next. */
    private <T> T first(List<URI> stores, Request<T> request, List<IOException> failures) throws IOException {
        List<URI> left = new ArrayList<>(stores);
        while (!left.isEmpty()) {
            URI store = left.removeFirst();
            try {
                T result = request.to(store);
                silentSinceNanos.remove(store);
                return result;
            } catch (Refusal refusal) {
                failures.add(refusal);
                silentSinceNanos.remove(store);
                left.sort(Comparator.comparing(other -> !other.getAuthority().equals(refusal.leader)));
            } catch (IOException silent) {
                failures.add(new IOException(store + ": " + Failures.reason(silent), silent));
                silentSinceNanos.put(store, System.nanoTime());
            }
        }
        String reasons = failures.isEmpty()
                ? "the shard has no replica"
                : failures.stream().map(IOException::getMessage).collect(Collectors.joining("; "));
        throw failures.stream().anyMatch(StoreClient::isDenied)
                ? new DeniedException(reasons)
                : new IOException(reasons);
    }

    private static boolean isDenied(IOException failure) {
        return failure instanceof Refusal refusal
                ? refusal.status == 401 || refusal.status == 403
                : Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(CertificateException.class::isInstance);
    }

    private static Call getOf(String clusterId, String path) {
        return new Call(
                "GET", path, clusterId.isEmpty() ? Map.of() : Map.of(ClusterHeader.NAME, clusterId), Optional.empty());
    }

    private byte[] get(URI store, String clusterId, String path, int timeoutMs) throws IOException {
        return bytes(send(store, getOf(clusterId, path), timeoutMs));
    }

    private static byte[] bytes(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            return body.readNBytes(BODY_BYTES_MAX);
        }
    }

    private HttpResponse<InputStream> send(URI store, Call call, int timeoutMs) throws IOException {
        try {
            HttpResponse<InputStream> response = http.open(store, call, Duration.ofMillis(timeoutMs));
            if (response.statusCode() == 200) {
                return response;
            }
            Optional<JsonValue> problem = problem(response);
            throw new Refusal(
                    store + ": status " + response.statusCode()
                            + problem.map(json -> ", " + json.path("detail").asText())
                                    .orElse(""),
                    response.statusCode(),
                    problem.map(json -> json.path("code").asText()).orElse(""),
                    response.headers());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the archiver is stopping");
        }
    }

    private static Optional<JsonValue> problem(HttpResponse<InputStream> response) {
        try {
            return Optional.of(JsonValue.parse(bytes(response)));
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }
}
