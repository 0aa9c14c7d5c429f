package dev.ashlar.client.route;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.Java21;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Route;
import dev.ashlar.client.http.SharedHttp;
import dev.ashlar.common.key.ShardHash;

/**
 * Routes each key to the leader of its shard, or for a read to one of its voters.
 *
 * <ol>
 *   <li>A background thread fetches the {@link LeaderMap}: at the first call, after a sign that the map is wrong, and
 *       every 30 s, but never twice within a second. Calls never wait for that thread: without a map they go to the
 *       given endpoints, which forward.
 *   <li>The thread probes each leader once before calls go there. So an address that a client outside the cluster's
 *       network cannot reach delays no call; the address is probed again after 1 s, 2 s, 4 s, and so on up to every 30
 *       s.
 *   <li>An advertised address counts only if it reports the cluster ID of the given endpoints. Behind a mapped port, or
 *       after a pod's address was reused, another cluster may listen there.
 *   <li>Signs that the map is wrong: a store other than the addressed one served the call; no connection, a broken one
 *       or no response in time (then no call goes to the address until it has responded to a probe again);
 *       {@code no_leader} and {@code draining}.
 *   <li>The given endpoints follow the leader in each round, beginning with the one that responded last.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Leaders implements AutoCloseable {
    private static final long EVERY_MS = 30_000;
    private static final long EVERY_MS_MIN = 1_000;
    private static final long AGAIN_MS_MIN = 1_000;
    private static final long AGAIN_MS_MAX = 30_000;

    private final Connection connection;
    private final SharedHttp.Use http;
    private final Semaphore wanted = new Semaphore(0);
    private final AtomicInteger first = new AtomicInteger();
    private final AtomicInteger nextVoter = new AtomicInteger();
    private final Map<URI, Address> addresses = new ConcurrentHashMap<>();
    /** When each store has last failed a call. */
    private final Map<URI, Long> refusedNanos = new ConcurrentHashMap<>();

    private volatile Known known = new Known(LeaderMap.NONE, List.of(), Map.of());
    private volatile boolean spreads;
    private volatile boolean closed;
    private Thread thread;
    /** The cluster ID, as a given endpoint last reported it. Used only by {@link #thread}. */
    private String clusterId = "";

    /** The map, with the base URL of each store and the voters of each shard. */
    private record Known(LeaderMap map, List<URI> urls, Map<Integer, List<Integer>> voters) {}

    /**
     * The state of an address: whether it responds, and if not, its consecutive failures and the time of its next
     * probe.
     */
    private record Address(boolean answers, int failures, long againNanos) {
        static final Address ANSWERS = new Address(true, 0, 0);

        Address failed() {
            long againMs = Math.min(AGAIN_MS_MAX, AGAIN_MS_MIN << Math.min(failures, 10));
            return new Address(false, failures + 1, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(againMs));
        }

        boolean due() {
            return !answers && System.nanoTime() - againNanos >= 0;
        }
    }

    public Leaders(Connection connection) {
        this(new SharedHttp(connection), connection);
    }

    /** Creates an instance that uses a shared HTTP client. */
    public Leaders(SharedHttp http, Connection connection) {
        this.connection = connection;
        this.http = http.use();
    }

    /** Returns the route of one call for a key. */
    public Route to(String key) {
        begin();
        Known now = known;
        int shards = now.map.leaderOfShard().size();
        int leader = shards == 0 ? -1 : now.map.leaderOf(shardOf(key, shards));
        if (leader < 0 || !answers(now.urls.get(leader))) {
            return new Way(Optional.empty(), "");
        }
        return new Way(Optional.of(now.urls.get(leader)), now.map.names().get(leader));
    }

    /** Returns the route of a read that any voter of the key's shard may serve. The voters take turns. */
    public Route toVoter(String key) {
        if (!spreads) {
            spreads = true;
            wanted.release();
        }
        Known now = known;
        List<Integer> voters = now.voters.getOrDefault(shardOf(key), List.of());
        int voter = voters.isEmpty() ? -1 : voters.get(Math.floorMod(nextVoter.getAndIncrement(), voters.size()));
        // A follower hands some reads to the leader, which is no sign of a wrong map.
        return voter >= 0 && serves(now.urls.get(voter)) ? new Way(Optional.of(now.urls.get(voter)), "") : to(key);
    }

    /**
     * Whether a store responds, and has not failed a call lately. A store that is partitioned from the others responds,
     * but refuses calls.
     */
    private boolean serves(URI url) {
        Long refused = refusedNanos.get(url);
        return answers(url)
                && (refused == null || System.nanoTime() - refused > TimeUnit.MILLISECONDS.toNanos(EVERY_MS));
    }

    /** The shard of a key, or -1 while the number of shards is not known. */
    public int shardOf(String key) {
        int shards = known.map.leaderOfShard().size();
        return shards == 0 ? -1 : shardOf(key, shards);
    }

    /** All keyspaces are in shard 0. */
    private int shardOf(String key, int shards) {
        return connection.keyspace().isPresent() ? 0 : ShardHash.shardOf(key, shards);
    }

    /** Returns the route of a call that no single shard serves. */
    public Route anywhere() {
        return new Way(Optional.empty(), "");
    }

    private boolean answers(URI url) {
        Address address = addresses.get(url);
        return address != null && address.answers;
    }

    private final class Way implements Route {
        private final Optional<URI> leader;
        private final String name;
        private boolean leaderFailed;

        Way(Optional<URI> leader, String name) {
            this.leader = leader;
            this.name = name;
        }

        @Override
        public List<URI> round() {
            List<URI> endpoints = connection.endpoints();
            List<URI> round = new ArrayList<>(endpoints.size() + 1);
            leader.filter(url -> !leaderFailed).ifPresent(round::add);
            int start = first.get();
            for (int i = 0; i < endpoints.size(); i++) {
                URI next = endpoints.get((start + i) % endpoints.size());
                if (!round.contains(next)) {
                    round.add(next);
                }
            }
            // A leader that failed may be among the endpoints: it stays there, last.
            return round;
        }

        @Override
        public void failed(URI endpoint) {
            refusedNanos.put(endpoint, System.nanoTime());
            addresses.computeIfPresent(endpoint, (url, address) -> address.answers ? address.failed() : address);
            leaderFailed |= leader.filter(endpoint::equals).isPresent();
            List<URI> endpoints = connection.endpoints();
            int index = endpoints.indexOf(endpoint);
            if (index >= 0) {
                first.compareAndSet(index, (index + 1) % endpoints.size());
            }
            wanted.release();
        }

        @Override
        public void answered(URI endpoint, Answer answer) {
            boolean asked = leader.filter(endpoint::equals).isPresent();
            if (asked && answer.status() == 503) {
                refusedNanos.put(endpoint, System.nanoTime());
            }
            String by = answer.header("Ashlar-Served-By");
            if (answer.status() == 503 || (asked && !name.isEmpty() && !by.isEmpty() && !by.equals(name))) {
                leaderFailed |= asked;
                wanted.release();
            }
        }
    }

    private synchronized void begin() {
        if (thread == null && !closed) {
            wanted.release();
            thread = Java21.start("ashlar-leaders", this::run);
        }
    }

    private void run() {
        try {
            while (!closed) {
                var unused = wanted.tryAcquire(waitMs(), TimeUnit.MILLISECONDS);
                wanted.drainPermits();
                refresh();
                TimeUnit.MILLISECONDS.sleep(EVERY_MS_MIN);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private long waitMs() {
        long now = System.nanoTime();
        return addresses.values().stream()
                .filter(address -> !address.answers)
                .mapToLong(address -> Math.max(1, TimeUnit.NANOSECONDS.toMillis(address.againNanos - now)))
                .reduce(EVERY_MS, Math::min);
    }

    private void refresh() throws InterruptedException {
        Optional<JsonValue> view = view();
        if (view.isPresent()) {
            LeaderMap map = LeaderMap.parse(view.get());
            List<URI> urls = map.urls(connection);
            known = new Known(map, urls, map.voters(view.get()));
            addresses.keySet().retainAll(urls);
            refusedNanos.keySet().retainAll(urls);
        }
        Set<URI> asked = new LinkedHashSet<>();
        known.map.leaderOfShard().stream()
                .filter(leader -> leader >= 0)
                .map(known.urls::get)
                .forEach(asked::add);
        asked.addAll(addresses.keySet());
        if (spreads) {
            known.voters.values().forEach(voters -> voters.forEach(voter -> asked.add(known.urls.get(voter))));
        }
        for (URI url : asked) {
            look(url);
        }
    }

    private void look(URI url) throws InterruptedException {
        Address before = addresses.getOrDefault(url, new Address(false, 0, System.nanoTime()));
        if (before.due()) {
            addresses.put(url, viewAt(url).isPresent() ? Address.ANSWERS : before.failed());
        }
    }

    /** The view of a store that is known to respond, or else of a given endpoint. */
    private Optional<JsonValue> view() throws InterruptedException {
        Set<URI> servers =
                new LinkedHashSet<>(known.urls.stream().filter(this::answers).toList());
        servers.addAll(connection.endpoints());
        for (URI server : servers) {
            Optional<JsonValue> view = viewAt(server);
            if (view.isPresent()) {
                return view;
            }
        }
        return Optional.empty();
    }

    /** The view of one server; empty when it gives none, or belongs to another cluster. */
    private Optional<JsonValue> viewAt(URI server) throws InterruptedException {
        Optional<JsonValue> view;
        try {
            view = LeaderMap.view(http.get(), connection, List.of(server));
        } catch (IOException closing) {
            return Optional.empty();
        }
        String id = view.map(json -> json.path("cluster_id").asText()).orElse(clusterId);
        if (id.equals(clusterId)) {
            return view;
        }
        if (connection.endpoints().contains(server)) {
            clusterId = id;
            addresses.clear();
            return view;
        }
        addresses.computeIfPresent(server, (url, address) -> address.failed());
        return Optional.empty();
    }

    /** Stops the background thread, and releases the HTTP client. */
    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            if (thread != null) {
                thread.interrupt();
            }
        }
        http.close();
    }
}
