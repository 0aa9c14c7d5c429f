package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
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
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;

/**
 * Reads a cluster by the routes below {@code /v1/archive}. Requests go directly to the replicas of a shard, first to the
 * one that gave the last mark. It uses {@link HttpURLConnection}, whose timeout also covers the body of a response.
 */
final class StoreClient implements Source {
    private static final int CONNECT_MS = 1_000;

    /** A later mark would recover no target. */
    private static final int MARK_MS = (int) Cut.PRECISION_MS;

    private static final int ENTRIES_MS = 5_000;

    /** A store flushes its state before the first byte of a checkpoint. */
    private static final int CHECKPOINT_MS = 120_000;

    /** How long a store that did not respond is left out, so that it delays one request and not all. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int BODY_BYTES_MAX = 16 << 20;
    private static final int GONE = 410;

    private final Connection connection;
    private final Optional<SSLSocketFactory> sockets;
    private final Map<Integer, URI> leaders = new ConcurrentHashMap<>();
    private final Map<URI, Long> silentSinceNanos = new ConcurrentHashMap<>();
    private volatile Map<Integer, List<URI>> replicas = Map.of();

    /** A response with another status than 200. */
    private static final class Refusal extends IOException {
        private static final long serialVersionUID = 1;

        private final int status;

        /** The address of the leader, if the store has named one. */
        private final String leader;

        Refusal(String message, int status, String leader) {
            super(message);
            this.status = status;
            this.leader = leader;
        }
    }

    @FunctionalInterface
    private interface Request<T> {
        T to(URI store) throws IOException;
    }

    StoreClient(Connection connection) {
        this.connection = connection;
        this.sockets = connection.trust().map(SSLContext::getSocketFactory);
    }

    @Override
    public Cluster discover() throws IOException {
        JsonValue view = JsonValue.parse(
                first(connection.endpoints(), store -> get(store, "/v1/cluster", CONNECT_MS), new ArrayList<>()));
        Map<String, URI> stores = new HashMap<>();
        for (JsonValue store : view.path("stores")) {
            stores.put(
                    store.path("name").asText() + "." + store.path("disk_id").asText(),
                    URI.create(connection.endpoints().getFirst().getScheme() + "://"
                            + store.path("http_address").asText()));
        }
        Map<Integer, List<URI>> found = new HashMap<>();
        for (JsonValue shard : view.path("shards")) {
            List<URI> voters = new ArrayList<>();
            for (JsonValue replica : shard.path("replicas")) {
                URI store = stores.get(replica.path("store").asText());
                if (store != null && replica.path("kind").asText().equals("voter") && !voters.contains(store)) {
                    voters.add(store);
                }
            }
            found.put(shard.path("shard").asInt(), voters);
        }
        String id = view.path("cluster_id").asText();
        if (found.isEmpty() || !id.matches("[\\w-]{1,64}")) {
            throw new IOException("the cluster has no shards yet");
        }
        replicas = found;
        silentSinceNanos.keySet().retainAll(stores.values());
        return new Cluster(id, found.size());
    }

    @Override
    public Mark mark(String clusterId, int shard) throws IOException {
        return first(
                candidates(shard),
                store -> {
                    Mark mark = Mark.decode(get(
                            store, path(clusterId, shard, "marks") + "&now=" + System.currentTimeMillis(), MARK_MS));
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
            return first(candidates(shard), store -> EntryRun.decode(get(store, path, ENTRIES_MS)), failures);
        } catch (IOException failed) {
            long gone = failures.stream()
                    .filter(each -> each instanceof Refusal refusal && refusal.status == GONE)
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
                store -> send("GET", store, path, Map.of(), CHECKPOINT_MS).getInputStream(),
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
        Map<String, String> headers = Map.of(ArchiveWarning.HEADER, String.join(",", status.warnings()));
        List<Duration> ahead = new ArrayList<>();
        for (URI store : candidates(0)) {
            try {
                long sentMs = System.currentTimeMillis();
                HttpURLConnection response = send("PUT", store, path, headers, CONNECT_MS);
                response.getInputStream().close();
                long storeMs = response.getHeaderFieldLong(ArchiveWarning.CLOCK_HEADER, 0);
                if (storeMs > 0) {
                    // The store has read its clock at some time during the request, so a slow response is no skew.
                    long ownMs = Math.max(sentMs, Math.min(storeMs, System.currentTimeMillis()));
                    ahead.add(Duration.ofMillis(ownMs - storeMs));
                }
            } catch (IOException failed) {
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
                boolean mayUseTls = store.getScheme().equals("http")
                        && String.valueOf(silent.getMessage()).matches(".*(end of file|reset).*");
                failures.add(new IOException(
                        store + ": " + silent + (mayUseTls ? " (with TLS, use https://)" : ""), silent));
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
                ? refusal.status == HttpURLConnection.HTTP_UNAUTHORIZED
                        || refusal.status == HttpURLConnection.HTTP_FORBIDDEN
                : failure.getCause() != null && failure.getCause().getCause() instanceof CertificateException;
    }

    private byte[] get(URI store, String path, int timeoutMs) throws IOException {
        try (InputStream body = send("GET", store, path, Map.of(), timeoutMs).getInputStream()) {
            return body.readNBytes(BODY_BYTES_MAX);
        }
    }

    private HttpURLConnection send(String method, URI store, String path, Map<String, String> headers, int timeoutMs)
            throws IOException {
        HttpURLConnection http =
                (HttpURLConnection) URI.create(store + path).toURL().openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https) {
            sockets.ifPresent(https::setSSLSocketFactory);
        }
        http.setRequestMethod(method);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_MS);
        http.setReadTimeout(timeoutMs);
        connection.token().ifPresent(token -> http.setRequestProperty("Authorization", "Bearer " + token));
        headers.forEach(http::setRequestProperty);
        http.connect();
        int status = http.getResponseCode();
        if (status == HttpURLConnection.HTTP_OK) {
            return http;
        }
        throw new Refusal(
                store + ": status " + status + detail(http),
                status,
                String.valueOf(http.getHeaderField("Ashlar-Leader")));
    }

    private static String detail(HttpURLConnection http) {
        try (InputStream body = Objects.requireNonNullElseGet(http.getErrorStream(), InputStream::nullInputStream)) {
            return ", "
                    + JsonValue.parse(body.readNBytes(BODY_BYTES_MAX))
                            .path("detail")
                            .asText();
        } catch (IOException notJson) {
            return "";
        }
    }
}
