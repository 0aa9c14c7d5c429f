package dev.ashlar.client.route;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.JsonValue;

/**
 * The part of {@code GET /v1/cluster} by which a client finds the leader of a key.
 *
 * @param stores HTTP addresses as the stores advertise them, unresolved, in the order of the response
 * @param names store names, in the same order
 * @param leaderOfShard index into {@code stores} for each shard, -1 when no leader is known
 */
public record LeaderMap(List<InetSocketAddress> stores, List<String> names, List<Integer> leaderOfShard) {
    static final Duration TIMEOUT = Duration.ofSeconds(2);
    static final String PATH = "/v1/cluster";

    /** The empty map, used while no cluster is known. */
    public static final LeaderMap NONE = new LeaderMap(List.of(), List.of(), List.of());

    /** Asks the servers one after another until one responds; empty when none does. */
    public static Optional<LeaderMap> fetch(HttpClient http, Connection connection, List<URI> servers)
            throws InterruptedException {
        return view(http, connection, servers).map(LeaderMap::parse);
    }

    /** The JSON of {@code GET /v1/cluster}, from the first server that responds. */
    static Optional<JsonValue> view(HttpClient http, Connection connection, List<URI> servers)
            throws InterruptedException {
        for (URI server : servers) {
            try {
                HttpResponse<byte[]> answer = http.send(
                        connection.request(server, PATH).timeout(TIMEOUT).build(), BodyHandlers.ofByteArray());
                if (answer.statusCode() == 200) {
                    return Optional.of(JsonValue.parse(answer.body()));
                }
            } catch (IOException e) {
                // The next server may know.
            }
        }
        return Optional.empty();
    }

    /** The leader of a shard as an index into {@code stores}, -1 when it is not known. */
    public int leaderOf(int shard) {
        return shard < leaderOfShard.size() ? leaderOfShard.get(shard) : -1;
    }

    /** Reads the JSON of {@code GET /v1/cluster}. */
    public static LeaderMap parse(JsonValue view) {
        List<InetSocketAddress> stores = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (JsonValue store : view.path("stores")) {
            String address = store.path("http_address").asText();
            int colon = address.lastIndexOf(':');
            if (colon > 0) {
                stores.add(InetSocketAddress.createUnresolved(
                        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
                names.add(store.path("name").asText());
            }
        }
        JsonValue shards = view.path("shards");
        Integer[] leaders = new Integer[shards.size()];
        Arrays.fill(leaders, -1);
        for (JsonValue shard : shards) {
            int number = shard.has("shard") ? shard.path("shard").asInt() : -1;
            if (number >= 0 && number < leaders.length) {
                leaders[number] = leader(shard, names);
            }
        }
        return new LeaderMap(List.copyOf(stores), List.copyOf(names), List.of(leaders));
    }

    private static int leader(JsonValue shard, List<String> names) {
        long leader = shard.path("leader_replica").asLong();
        if (leader == 0) {
            return -1;
        }
        for (JsonValue replica : shard.path("replicas")) {
            if (replica.path("replica").asLong() == leader) {
                return store(replica, names);
            }
        }
        return -1;
    }

    private static int store(JsonValue replica, List<String> names) {
        String store = replica.path("store").asText();
        int dot = store.lastIndexOf('.');
        return names.indexOf(dot < 0 ? store : store.substring(0, dot));
    }

    /** The voters of each shard in the JSON that this map was read from, as indexes into {@code stores}. */
    public Map<Integer, List<Integer>> voters(JsonValue view) {
        Map<Integer, List<Integer>> voters = new HashMap<>();
        for (JsonValue shard : view.path("shards")) {
            for (JsonValue replica : shard.path("replicas")) {
                int store = store(replica, names);
                if (store >= 0 && replica.path("kind").asText().equals("voter") && !isOnLostDisk(replica, view)) {
                    voters.computeIfAbsent(shard.path("shard").asInt(), first -> new ArrayList<>())
                            .add(store);
                }
            }
        }
        return voters;
    }

    /** Whether the store of a replica has come back with another disk. */
    private static boolean isOnLostDisk(JsonValue replica, JsonValue view) {
        String id = replica.path("store").asText();
        for (JsonValue store : view.path("stores")) {
            if (!store.has("disk_id")
                    || id.equals(store.path("name").asText() + "."
                            + store.path("disk_id").asText())) {
                return false;
            }
        }
        return true;
    }

    /** The URLs of {@code stores}, with the scheme of a connection. */
    public List<URI> urls(Connection connection) {
        String scheme = connection.endpoints().get(0).getScheme();
        return stores.stream()
                .map(store -> URI.create(scheme + "://" + store.getHostString() + ":" + store.getPort()))
                .toList();
    }

    /** True when there is at least one shard and every shard has a leader. */
    public boolean complete() {
        return !leaderOfShard.isEmpty() && leaderOfShard.stream().allMatch(leader -> leader >= 0);
    }
}
