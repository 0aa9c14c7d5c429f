package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.acceptance.cluster.Cable;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.workload.Stores;

/** Cluster whose stores serve etcd's API, and a client of its JSON gateway. */
final class EtcdCluster implements AutoCloseable {
    /** Stores serve etcd's API on the port that is kept free for it. */
    static final Settings SETTINGS = (name, environment) -> {
        Settings.ETCD.apply(name, environment);
        if (name.startsWith("store-")) {
            // Tests of Kubernetes wait for the news that nothing has happened.
            environment.put("ASHLAR_ETCD_PROGRESS_MS", "1000");
        }
    };

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final LocalCluster cluster;
    private final String token;
    private volatile Duration patience = PATIENCE;
    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    private final Map<String, Cable> cables = new HashMap<>();

    /** A client of a running cluster. Closing it ends the cluster. */
    EtcdCluster(LocalCluster cluster) {
        this(cluster, "");
    }

    /** A client of a running cluster that sends a token of Ashlar, unless that is empty. */
    EtcdCluster(LocalCluster cluster, String token) {
        this.cluster = cluster;
        this.token = token;
    }

    /** Starts three stores that can be cut off from the others. */
    static EtcdCluster startWithCables(String name) {
        Map<String, Cable> cables = new HashMap<>();
        Settings settings = (process, environment) -> {
            SETTINGS.apply(process, environment);
            if (process.startsWith("store-")) {
                cables.put(process, Cable.to(cables.size(), environment));
            }
        };
        EtcdCluster cluster = new EtcdCluster(LocalCluster.start(name, new ClusterSize(3, 1, 1), settings));
        cluster.cables.putAll(cables);
        return cluster;
    }

    /** What leads to a store of a cluster with cables. */
    Cable cable(ServerProcess store) {
        return cables.get(store.name());
    }

    /** Starts three stores of which only the last has the port, as at the beginning of a rollout. */
    static EtcdCluster startCanary(String name) {
        Settings settings = (process, environment) -> {
            if (process.equals("store-2")) {
                SETTINGS.apply(process, environment);
            }
        };
        return new EtcdCluster(LocalCluster.start(name, new ClusterSize(3, 1, 1), settings));
    }

    /** Starts three stores with a lower {@code ASHLAR_VALUE_BYTES_MAX}. */
    static EtcdCluster startWithValueLimit(String name, int bytesMax) {
        Settings settings = (process, environment) -> {
            SETTINGS.apply(process, environment);
            environment.put("ASHLAR_VALUE_BYTES_MAX", Integer.toString(bytesMax));
        };
        return new EtcdCluster(LocalCluster.start(name, new ClusterSize(3, 1, 1), settings));
    }

    /** Starts three stores. */
    static EtcdCluster start(String name) {
        return start(name, 3);
    }

    static EtcdCluster start(String name, int stores) {
        return new EtcdCluster(LocalCluster.start(name, new ClusterSize(stores, 1, 1), SETTINGS));
    }

    /** Finalizes the cluster, and waits until keyspaces can be used. */
    EtcdCluster finalized() {
        cluster.await("the cluster to be finalized", () -> {
            String url = cluster.coordinators().getFirst().ports().url();
            return send(url + "/v1/finalize", "").statusCode() == 200
                    && cluster.stores().stream().allMatch(store -> call(store, "kv/range", "{\"key\":\"YQ==\"}")
                            .has("header"));
        });
        return this;
    }

    /** Moves the leadership of the keys to a store. Returns when it leads. */
    void lead(ServerProcess store) {
        String url = cluster.coordinators().getFirst().ports().url() + "/v1/shards/0/transfer";
        cluster.await(store.name() + " to lead", () -> {
            send(url, "{\"to\":\"" + store.name() + "\"}");
            return cluster.leaderOf("any") == store;
        });
    }

    /** Gives requests up sooner, or as late as at first, so that a frozen store does not hold up all clients. */
    void impatient(boolean now) {
        patience = now ? Duration.ofSeconds(3) : PATIENCE;
    }

    LocalCluster cluster() {
        return cluster;
    }

    static String url(ServerProcess store) {
        return "http://127.0.0.1:" + store.etcdPort();
    }

    /** Answer of a store to a call of the gateway, errors included. */
    JsonNode call(ServerProcess store, String path, String body) {
        return parse(send(url(store) + "/v3/" + path, body).body());
    }

    long put(ServerProcess store, String key, String value) {
        return call(store, "kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}")
                .path("header")
                .path("revision")
                .asLong();
    }

    /** The value of a key; empty when there is none. */
    String get(ServerProcess store, String key) {
        return valueIn(range(store, key));
    }

    /** The value in the first answer that is no error. An election may take longer than a request waits for it. */
    String getOnceLed(ServerProcess store, String key) {
        AtomicReference<JsonNode> answer = new AtomicReference<>();
        cluster.await("an answer of " + store.name(), () -> {
            answer.set(range(store, key));
            return answer.get().has("header");
        });
        return valueIn(answer.get());
    }

    private JsonNode range(ServerProcess store, String key) {
        return call(store, "kv/range", "{\"key\":\"" + base64(key) + "\"}");
    }

    private static String valueIn(JsonNode answer) {
        JsonNode value = answer.path("kvs").path(0).path("value");
        return new String(Base64.getDecoder().decode(value.asText()), StandardCharsets.UTF_8);
    }

    /** Answers to a watch of all keys, with the values before. The caller closes the stream. */
    Stream<JsonNode> watch(ServerProcess store, long from) throws IOException, InterruptedException {
        String request =
                "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\",\"prev_kv\":true,\"start_revision\":"
                        + from + "}}";
        return http.send(
                        Stores.request(url(store) + "/v3/watch", token)
                                .POST(BodyPublishers.ofString(request))
                                .build(),
                        BodyHandlers.ofLines())
                .body()
                .map(this::parse)
                .map(answer -> answer.path("result"));
    }

    private JsonNode parse(String text) {
        try {
            return json.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private HttpResponse<String> send(String url, String body) {
        try {
            return http.send(
                    Stores.request(url, token)
                            .timeout(patience)
                            .POST(BodyPublishers.ofString(body))
                            .build(),
                    BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(url, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        cluster.close();
        cables.values().forEach(Cable::close);
    }
}
