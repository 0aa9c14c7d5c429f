package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** Tokens for one keyspace, made by the command of the manual. */
@Tag("faults")
class KeyspaceTokensTest {
    private static final String KEY = "{\"key\":\"" + base64("shop/cart") + "\"}";
    private static final String PUT = KEY.replace("}", ",\"value\":\"" + base64("full") + "\"}");
    private static final String OTHER = "{\"key\":\"" + base64("other") + "\"}";
    private static final String DENIED = "etcdserver: permission denied";

    @TempDir
    private Path secrets;

    private Map<String, String> tokens = Map.of();

    @Test
    void aTokenForAKeyspaceCountsThereAlone() throws Exception {
        Secrets made = Secrets.make(
                secrets,
                "admin:admin@team-a",
                "writer:write@team-a",
                "reader:read@team-a:shop/",
                "app:write@team-a:app/",
                "stranger:admin@team-b");
        tokens = made.tokens();
        try (LocalCluster cluster =
                LocalCluster.start("keyspace-tokens", new ClusterSize(1, 1, 1), made.withTokens())) {
            ServerProcess store = cluster.stores().getFirst();
            cluster.await(
                    "keyspaces",
                    () -> AshlarCli.runAs(tokens.get("root"), cluster, "finalize")
                                            .exit()
                                    == 0
                            && AshlarCli.runAs(tokens.get("root"), cluster, "keyspace", "create", "team-a")
                                            .exit()
                                    == 0);

            assertThat(new HostClient("team-a")
                            .call(store, "cluster/member/list", "{}")
                            .path("members"))
                    .as("without a token")
                    .hasToString("[{\"ID\":\"1\",\"name\":\"ashlar\",\"clientURLs\":[\"http://team-a:2379\"]}]");
            assertThat(message(store, "writer", "team-a", "kv/put", PUT)).isEmpty();
            assertThat(message(store, "writer", "team-a", "kv/compaction", "{\"revision\":2}"))
                    .isEqualTo(DENIED);
            assertThat(message(store, "admin", "team-a", "kv/compaction", "{\"revision\":2}"))
                    .isEmpty();
            assertThat(message(store, "writer", "team-a", "maintenance/snapshot", "{}"))
                    .isEqualTo(DENIED);
            assertThat(new HostClient("team-a", tokens.get("admin")).snapshot(store))
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains("shop/cart");
            assertThat(message(store, "admin", "default", "maintenance/snapshot", "{}"))
                    .startsWith(DENIED);
            assertThat(message(store, "reader", "team-a", "kv/range", KEY)).isEmpty();
            assertThat(message(store, "reader", "team-a", "kv/range", OTHER)).isEqualTo(DENIED);
            assertThat(message(store, "reader", "team-a", "kv/put", PUT)).isEqualTo(DENIED);

            for (String caller : new String[] {"admin", "writer", "reader"}) {
                for (String call : new String[] {"kv/range", "lease/grant", "lease/leases"}) {
                    assertThat(message(store, caller, "default", call, call.equals("kv/range") ? KEY : "{}"))
                            .as("%s of %s in default", call, caller)
                            .isEqualTo(
                                    DENIED
                                            + ". The request has the host 'default:2379', and its token or certificate is not for the keyspace 'default'");
                }
                assertThat(AshlarCli.runAs(tokens.get(caller), cluster, "get", "shop/cart")
                                .output())
                        .contains("a grant to read");
                assertThat(AshlarCli.runAs(tokens.get(caller), cluster, "keyspace", "ls")
                                .output())
                        .contains("team-a")
                        .doesNotContain("default");
                assertThat(AshlarCli.runAs(tokens.get(caller), cluster, "keyspace", "create", "team-a")
                                .output())
                        .contains("the role admin");
            }

            theSameGrantsHoldOverHttp(cluster, store);
            theTokenSelectsItsKeyspaceAtAnAddress(store);
            aCallerWithoutATokenLearnsNoKeyspace(store);
            leasesFollowTheRightsOnKeys(store);
            leasesNeedTheSameRightsOverHttp(store);
            aLockNeedsAGrantForItsName(store);
            aWrongTokenShutsOutNoOtherClient(store);
        }
    }

    private void theSameGrantsHoldOverHttp(LocalCluster cluster, ServerProcess store) {
        String team = "/v1/keyspaces/team-a";
        String puts =
                "[{\"op\":\"put\",\"key\":\"app/a\",\"text\":\"\"},{\"op\":\"put\",\"key\":\"shop/a\",\"text\":\"\"}]";
        Function<String, KeyspaceHttp> as = caller -> new KeyspaceHttp(store, "", tokens.get(caller));

        assertThat(AshlarCli.runAs(tokens.get("reader"), cluster, "-k", "team-a", "get", "shop/cart")
                        .output())
                .isEqualTo("full");
        assertThat(as.apply("reader").send("PUT", team + "/kv/shop/cart", "")).startsWith("403");
        assertThat(as.apply("reader").send("GET", team + "/kv", "")).startsWith("403");
        assertThat(as.apply("reader").send("GET", team + "/watch", "")).startsWith("403");
        assertThat(as.apply("reader").send("GET", team + "/kv?prefix=shop/", "", "Accept", "application/x-ndjson"))
                .contains("shop/cart");
        assertThat(as.apply("app").send("POST", team + "/txn", "{\"then\":" + puts + "}"))
                .startsWith("403");
        assertThat(as.apply("app").send("POST", team + "/batch", "{\"items\":" + puts + "}"))
                .containsSubsequence("207", "201", "app/a", "403", "shop/a");
        for (String elsewhere : List.of("/v1", "/v1/keyspaces/default", "/v1/keyspaces/team-b")) {
            assertThat(as.apply("admin").send("PUT", elsewhere + "/kv/shop/cart", ""))
                    .startsWith("403");
            assertThat(as.apply("admin").send("POST", elsewhere + "/txn", "{\"then\":" + puts + "}"))
                    .startsWith("403");
        }
        assertThat(as.apply("admin").send("POST", team + "/txn/../rows?backup=b", ""))
                .startsWith("403");
    }

    private void theTokenSelectsItsKeyspaceAtAnAddress(ServerProcess store) {
        String login = "{\"name\":\"any\",\"password\":\"" + tokens.get("writer") + "\"}";
        String token = new HostClient("127.0.0.1")
                .call(store, "auth/authenticate", login)
                .path("token")
                .asText();

        assertThat(new HostClient("127.0.0.1", token)
                        .call(store, "kv/put", OTHER)
                        .has("header"))
                .isTrue();

        assertThat(new HostClient("team-a", tokens.get("root"))
                        .call(store, "kv/range", OTHER)
                        .has("kvs"))
                .isTrue();
        assertThat(message(store, "root", "127.0.0.1", "kv/put", OTHER))
                .contains("nothing was changed", "valid for several keyspaces");
        assertThat(new HostClient("store", tokens.get("root"))
                        .call(store, "kv/range", OTHER)
                        .fieldNames())
                .toIterable()
                .containsExactly("header");
        assertThat(new HostClient("team-b")
                        .call(store, "auth/authenticate", login)
                        .path("message")
                        .asText())
                .contains(DENIED, "'team-b:2379'");
        assertThat(message(store, "root", "team-a", "auth/disable", "{}")).contains("this cluster uses tokens");
    }

    private void aCallerWithoutATokenLearnsNoKeyspace(ServerProcess store) throws IOException {
        HostClient existing = new HostClient("team-a");
        HostClient missing = new HostClient("team-b");

        assertThat(HealthProbe.of(store, "team-a")).isEqualTo(HealthProbe.HEALTHY);
        assertThat(HealthProbe.of(store, "team-b")).isEqualTo(HealthProbe.HEALTHY);
        assertThat(existing.call(store, "auth/status", "{}").path("enabled").asBoolean())
                .isTrue();
        for (Map.Entry<String, String> call : Map.of(
                        "auth/status",
                        "{}",
                        "maintenance/status",
                        "{}",
                        "kv/range",
                        KEY,
                        "watch",
                        "{\"progress_request\":{}}")
                .entrySet()) {
            assertThat(existing.call(store, call.getKey(), call.getValue()))
                    .isEqualTo(missing.call(store, call.getKey(), call.getValue()))
                    .asString()
                    .doesNotContain("revision");
        }
    }

    private void leasesFollowTheRightsOnKeys(ServerProcess store) {
        String lease = "{\"ID\":7}";
        String ownKey = "{\"key\":\"" + base64("app/key") + "\",\"lease\":7}";
        assertThat(message(store, "app", "team-a", "lease/grant", "{\"ID\":7,\"TTL\":600}"))
                .isEmpty();
        assertThat(message(store, "reader", "team-a", "lease/grant", "{\"TTL\":600}"))
                .isEqualTo(DENIED);
        assertThat(message(store, "reader", "team-a", "lease/keepalive", lease)).isEqualTo(DENIED);
        assertThat(message(store, "reader", "team-a", "lease/revoke", lease)).isEqualTo(DENIED);
        assertThat(message(store, "app", "team-a", "kv/put", ownKey)).isEmpty();
        assertThat(message(store, "app", "team-a", "lease/keepalive", lease)).isEmpty();

        assertThat(message(store, "writer", "team-a", "kv/put", OTHER.replace("}", ",\"lease\":7}")))
                .isEmpty();

        assertThat(message(store, "app", "team-a", "kv/put", ownKey)).isEqualTo(DENIED);
        assertThat(message(store, "app", "team-a", "lease/revoke", lease)).isEqualTo(DENIED);
        assertThat(message(store, "writer", "team-a", "lease/revoke", lease)).isEmpty();
    }

    private void leasesNeedTheSameRightsOverHttp(ServerProcess store) {
        assertThat(message(store, "app", "team-a", "lease/grant", "{\"ID\":8,\"TTL\":600}"))
                .isEmpty();
        assertThat(message(store, "stranger", "team-a", "lease/keepalive", "{\"ID\":8}"))
                .startsWith(DENIED);
        assertThat(message(store, "stranger", "team-a", "lease/revoke", "{\"ID\":8}"))
                .startsWith(DENIED);
        for (String row : List.of(
                "stranger POST   /leases            403",
                "stranger GET    /leases/8          403",
                "stranger POST   /leases/8/renew    403",
                "stranger DELETE /leases/8          403",
                "reader   POST   /leases            403",
                "reader   POST   /leases/8/renew    403",
                "reader   DELETE /leases/8          403",
                "app      POST   /leases            201",
                "app      PUT    /kv/app/8?lease=8  201",
                "app      GET    /leases/8?keys     200",
                "reader   GET    /leases/8          200",
                "reader   GET    /leases/8?keys     403",
                "writer   PUT    /kv/shop/8?lease=8 201",
                "app      POST   /leases/8/renew    200",
                "app      PUT    /kv/app/8?lease=8  403",
                "app      DELETE /leases/8          403",
                "writer   DELETE /leases/8          204")) {
            String[] cells = row.split(" +", -1);
            KeyspaceHttp http = new KeyspaceHttp(store, "team-a", tokens.get(cells[0]));
            assertThat(http.send(cells[1], cells[2], cells[1].startsWith("P") ? "{}" : ""))
                    .as(row)
                    .startsWith(cells[3]);
        }
    }

    private void aLockNeedsAGrantForItsName(ServerProcess store) {
        for (String row : List.of(
                "app      POST   /locks/app/job             200",
                "app      POST   /locks/app/job             200",
                "app      GET    /locks/app/job             200",
                "app      GET    /locks?prefix=app/         200",
                "app      GET    /locks                     403",
                "app      POST   /locks/shop/job            403",
                "app      POST   /locks/shop/../app/job     403",
                "stranger POST   /locks/app/job             403",
                "reader   GET    /locks/app/job             403",
                "writer   POST   /locks/shop/job            200",
                "reader   GET    /locks/shop/job            200",
                "reader   DELETE /locks/shop/job?owner=me   403",
                "app      DELETE /locks/app/job?owner=me    204")) {
            String[] cells = row.split(" +", -1);
            KeyspaceHttp http = new KeyspaceHttp(store, "team-a", tokens.get(cells[0]));
            assertThat(http.send(
                            cells[1], cells[2], cells[1].equals("POST") ? "{\"owner\":\"me\",\"ttl\":\"1h\"}" : ""))
                    .as(row)
                    .startsWith(cells[3]);
        }
    }

    private void aWrongTokenShutsOutNoOtherClient(ServerProcess store) throws IOException {
        HostClient wrong = new HostClient("team-a", "wrong");
        assertThat(IntStream.range(0, 1_000)
                        .anyMatch(guess ->
                                wrong.call(store, "kv/range", KEY).toString().contains("too many requests")))
                .isTrue();

        assertThat(message(store, "reader", "team-a", "kv/range", KEY)).isEmpty();
        assertThat(HealthProbe.of(store, "127.0.0.1")).isEqualTo(HealthProbe.HEALTHY);
    }

    /** The error of a call; empty when it succeeds. */
    private String message(ServerProcess store, String caller, String keyspace, String call, String body) {
        JsonNode answer = new HostClient(keyspace, tokens.get(caller)).call(store, call, body);
        return (answer.has("error") ? answer.path("error") : answer)
                .path("message")
                .asText();
    }
}
