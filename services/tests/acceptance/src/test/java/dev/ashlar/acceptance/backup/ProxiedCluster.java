package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.backup.job.JobCommand;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** One store that commands reach through a {@link RestoreProxy}. Commands run in this JVM, unless they are native. */
final class ProxiedCluster implements AutoCloseable {
    private static final boolean IS_NATIVE = Boolean.getBoolean("ashlar.acceptance.native");
    private static final Map<String, Object> ALL = Map.of("key", "AA==", "range_end", "AA==");
    private static final Pattern COMMAND = Pattern.compile("`ashlar ([^`]+)`");

    final LocalCluster cluster;
    final Http http;
    final RestoreProxy proxy;

    ProxiedCluster(String name, int shards) throws IOException {
        cluster = LocalCluster.start(name, new ClusterSize(1, 1, shards), Settings.ETCD);
        http = new Http(cluster.stores().getFirst().ports().url(), "");
        proxy = new RestoreProxy(http.url());
        cluster.await(
                "the key tables",
                () -> cluster.view(cluster.stores().getFirst()).stream()
                                .flatMap(view -> view.shards().stream())
                                .filter(shard -> shard.data().format() >= 4)
                                .count()
                        == shards);
    }

    /** Runs a command whose words have no blanks. */
    Ran ashlar(String line) {
        String[] words =
                Stream.of(line.split(" +")).map(word -> word.replace("'", "")).toArray(String[]::new);
        return AshlarCli.runInProcess(Map.of("ASHLAR_ENDPOINT", proxy.url()), (Object[]) words);
    }

    /** The output of a command that must have this exit code. */
    String ends(int exit, String line) {
        Ran ran = ashlar(line);
        assertThat(ran.exit()).as("%s: %s", line, ran.output()).isEqualTo(exit);
        return ran.output();
    }

    Ran job(Path file) {
        Map<String, String> environment = Map.of("ASHLAR_STORE_URL", proxy.url());
        return IS_NATIVE
                ? AshlarCli.runJob(environment, "restore", file)
                : new Ran(JobCommand.run(new String[] {"restore", file.toString()}, environment), "");
    }

    /** The commands that a message recommends. */
    static List<String> advice(String output) {
        return COMMAND.matcher(output).results().map(match -> match.group(1)).toList();
    }

    JsonNode etcd(String keyspace, String path, Map<String, Object> body) {
        return new HostClient(keyspace)
                .call(
                        cluster.stores().getFirst(),
                        path,
                        Http.JSON.valueToTree(body).toString());
    }

    /** Puts a key through etcd's API, and grants its lease unless that is 0. */
    void put(String keyspace, String key, String value, int lease) {
        if (lease != 0) {
            etcd(keyspace, "lease/grant", Map.of("ID", lease, "TTL", 3_600));
        }
        JsonNode response =
                etcd(keyspace, "kv/put", Map.of("key", base64(key), "value", base64(value), "lease", lease));
        assertThat(response.has("header")).as("%s", response).isTrue();
    }

    void delete(String path) {
        assertThat(http.send("DELETE", path, "").status()).as(path).isIn(200, 204);
    }

    long count(String keyspace) {
        return etcd(keyspace, "kv/range", ALL).path("count").asLong();
    }

    long fencingToken() {
        long token = http.post("/v1/locks/job", "{\"owner\":\"w\",\"ttl\":\"30s\"}")
                .path("fencing_token")
                .asLong();
        http.send("DELETE", "/v1/locks/job", "{\"owner\":\"w\"}").is(204);
        return token;
    }

    Map<String, JsonNode> keyspaces() {
        Map<String, JsonNode> keyspaces = new TreeMap<>();
        http.get("/v1/keyspaces")
                .path("keyspaces")
                .forEach(each -> keyspaces.put(each.path("name").asText(), each));
        return keyspaces;
    }

    /** Deletes all named keyspaces, keys and leases. */
    void empty() {
        proxy.reset();
        keyspaces().keySet().stream()
                .filter(name -> !name.equals("default"))
                .forEach(name -> delete("/v1/keyspaces/" + name));
        emptyDefault();
    }

    void emptyDefault() {
        delete("/v1/kv?all=true");
        etcd("default", "kv/deleterange", ALL);
        leases("default").forEach(id -> etcd("default", "lease/revoke", Map.of("ID", id)));
    }

    private List<String> leases(String keyspace) {
        return etcd(keyspace, "lease/leases", Map.of()).findValuesAsText("ID");
    }

    /** What clients of both APIs see. Revisions above {@code savedRevision} differ from run to run, and count as equal. */
    List<String> state(long savedRevision) {
        List<String> state = new ArrayList<>(items("/v1/kv"));
        keyspaces().forEach((name, keyspace) -> {
            state.add(name
                    + fields(keyspace, "state", "quota_bytes", "requests_per_s")
                    + leases(name)
                    + etcd(name, "auth/user/list", Map.of()).path("users"));
            state.addAll(items("/v1/keyspaces/" + name + "/kv"));
            for (JsonNode key : etcd(name, "kv/range", Map.of("key", "AA==", "range_end", "AA==", "keys_only", true))
                    .path("kvs")) {
                boolean isSaved = key.path("mod_revision").asLong() <= savedRevision;
                state.add(name
                        + fields(key, "key", "lease")
                        + (isSaved ? fields(key, "create_revision", "mod_revision", "version") : ""));
            }
        });
        return state;
    }

    private List<String> items(String path) {
        Http.Response response = http.send("GET", path, "");
        List<String> items = new ArrayList<>(List.of(path + " " + response.status()));
        for (JsonNode item : response.json().path("items")) {
            items.add(path
                    + fields(item, "key", "content_type")
                    + item.has("expires_in_ms")
                    + item.path("value").asText().hashCode());
        }
        return items;
    }

    private static String fields(JsonNode node, String... names) {
        return Stream.of(names).map(node::path).toList().toString();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        proxy.close();
        cluster.close();
    }
}
