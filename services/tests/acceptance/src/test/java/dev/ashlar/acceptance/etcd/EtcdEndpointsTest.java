package dev.ashlar.acceptance.etcd;

import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** What clients of named keyspaces find at the endpoints of three stores that require a keyspace. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("faults")
class EtcdEndpointsTest {
    private static final HostClient DEFAULT = new HostClient("etcd.example.com");
    private static final HostClient TEAM = new HostClient("team-a.ashlar.svc");

    private static LocalCluster cluster;
    private static List<ServerProcess> stores;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start("etcd-endpoints", new ClusterSize(3, 1, 1), (name, environment) -> {
            EtcdCluster.SETTINGS.apply(name, environment);
            if (name.startsWith("store-")) {
                environment.put("ASHLAR_ETCD_REQUIRE_KEYSPACE", "true");
                environment.put("ASHLAR_ETCD_DEFAULT_HOSTS", "etcd,etcd.example.com");
            }
        });
        stores = cluster.stores();
        for (String keyspace : List.of("team-a", "empty", "users")) {
            cluster.await(
                    keyspace,
                    () -> AshlarCli.run(cluster, "keyspace", "create", keyspace, "--quota", "1MiB")
                                    .exit()
                            == 0);
        }
        cluster.await("default", () -> stores.stream()
                .allMatch(store -> DEFAULT.call(store, "kv/range", key("any")).has("header")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String key(String key) {
        return "{\"key\":\"" + base64(key) + "\"}";
    }

    /** The endpoints of a client after it has synchronized them with the member list. */
    private static List<String> sync(String url) {
        return call(url, "cluster/member/list", "{\"linearizable\":true}").findValues("clientURLs").stream()
                .map(urls -> urls.path(0).asText())
                .toList();
    }

    /** A call of a client whose resolver leads every name to the loopback. Like gRPC's C core, it names a list of endpoints. */
    private static JsonNode call(String url, String path, String body) {
        URI endpoint = URI.create(url);
        return new HostClient(endpoint.getAuthority() + ",second-endpoint").call(endpoint.getPort(), path, body);
    }

    private static boolean puts(String url, String key) {
        try {
            return call(url, "kv/put", key(key)).has("header");
        } catch (UncheckedIOException down) {
            return false;
        }
    }

    private static void assertOnlyTheTeamHas(String key, ServerProcess store) {
        cluster.await(
                key + " in team-a", () -> TEAM.call(store, "kv/range", key(key)).has("kvs"));
        assertThat(DEFAULT.call(store, "kv/range", key(key)).fieldNames())
                .toIterable()
                .containsExactly("header");
    }

    @Test
    void anAddressIsRefusedButServesProbesAndAnAliasMeansDefault() throws Exception {
        ServerProcess store = stores.getFirst();
        HostClient address = new HostClient("127.0.0.1");

        assertThat(address.call(store, "kv/put", key("lost")).path("message").asText())
                .contains("requires a keyspace", "'127.0.0.1:2379'");
        assertThat(HealthProbe.of(store, "127.0.0.1")).isEqualTo(HealthProbe.HEALTHY);
        assertThat(new HostClient("upstream")
                        .call(store, "kv/put", key("lost"))
                        .path("message")
                        .asText())
                .contains("no such keyspace", "'upstream:2379'");

        assertThat(new HostClient("etcd").call(store, "kv/put", key("by-alias")).has("header"))
                .isTrue();
        assertThat(new HostClient("default.ashlar.svc")
                        .call(store, "kv/range", key("by-alias"))
                        .has("kvs"))
                .isTrue();
    }

    @Test
    void theStatusOfAnEmptyKeyspaceHasASizeAQuotaAndALeaderAmongTheMembers() {
        HostClient empty = new HostClient("empty");
        for (ServerProcess store : stores) {
            cluster.await("the leader among the members", () -> empty.call(store, "cluster/member/list", "{}")
                    .findValuesAsText("ID")
                    .contains(empty.call(store, "maintenance/status", "{}")
                            .path("leader")
                            .asText()));

            JsonNode status = empty.call(store, "maintenance/status", "{}");
            assertThat(status.path("dbSize").asLong()).isPositive();
            assertThat(status.path("dbSizeQuota").asLong()).isEqualTo(1 << 20);
            assertThat(status.path("storageVersion").asText()).isEqualTo("3.6.0");
            assertThat(DEFAULT.call(store, "maintenance/status", "{}")
                            .path("dbSizeQuota")
                            .asLong())
                    .isPositive();
        }
    }

    @Test
    void aClientBehindAProxyKeepsItsUrl() throws Exception {
        try (EtcdService proxy = new EtcdService(cluster)) {
            String url = "http://team-a.example.com:" + proxy.port();
            cluster.await("all stores", () -> sync(url).size() == stores.size());

            for (int connection = 0; connection < stores.size(); connection++) {
                assertThat(sync(url)).isNotEmpty().containsOnly(url);
            }

            cluster.await("a put", () -> puts(sync(url).getLast(), "behind-proxy"));
            assertOnlyTheTeamHas("behind-proxy", stores.getFirst());
        }
    }

    @Test
    void aDeletedUserLosesItsObservationAndNoCallIsOpenByDefault() {
        ServerProcess store = stores.getLast();
        HostClient anybody = new HostClient("users");
        for (String step : List.of(
                "user/add {'name':'root','password':'root'}",
                "user/grant {'user':'root','role':'root'}",
                "user/add {'name':'u','password':'u'}",
                "role/add {'name':'r'}",
                "role/grant {'name':'r','perm':{'permType':'READ','key':'AA==','range_end':'AA=='}}",
                "user/grant {'user':'u','role':'r'}",
                "enable {}")) {
            String[] call = step.replace('\'', '"').split(" ", 2);
            assertThat(anybody.call(store, "auth/" + call[0], call[1])
                            .path("message")
                            .asText())
                    .as(step)
                    .isEmpty();
        }
        HostClient root = login(store, "root");
        HostClient user = login(store, "u");
        String election = "{\"name\":\"" + base64("e") + "\"}";
        assertThat(root.call(store, "election/campaign", election).has("leader"))
                .isTrue();

        assertThat(anybody.call(store, "maintenance/status", "{}").toString()).contains("user name is empty");
        assertThat(anybody.call(store, "cluster/member/list", "{}").has("members"))
                .isTrue();
        assertThat(user.call(store, "maintenance/status", "{}").has("dbSize")).isTrue();
        assertThat(user.call(store, "maintenance/defragment", "{}").toString()).contains("permission denied");
        try (Stream<JsonNode> observation = user.stream(store, "election/observe", election)) {
            Iterator<JsonNode> lines = observation.iterator();
            assertThat(lines.next().has("result")).isTrue();

            assertThat(root.call(store, "auth/user/delete", "{\"name\":\"u\"}").has("header"))
                    .isTrue();

            assertThat(lines.next().path("error").toString()).contains("permission denied");
        }
    }

    private static HostClient login(ServerProcess store, String user) {
        String login = "{\"name\":\"%1$s\",\"password\":\"%1$s\"}".formatted(user);
        return new HostClient(
                "users",
                new HostClient("users")
                        .call(store, "auth/authenticate", login)
                        .path("token")
                        .asText());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aClientOfANamedKeyspaceSurvivesTheKillOfTheStoreThatItSynchronizedWith() {
        List<String> given = stores.stream()
                .map(store -> "http://team-a.example.com:" + store.etcdPort())
                .toList();
        cluster.await("all endpoints", () -> sync(given.getFirst()).containsAll(given));
        List<String> endpoints = sync(given.getFirst());

        stores.getFirst().kill();

        assertThat(endpoints).containsExactlyInAnyOrderElementsOf(given);
        cluster.await("a put", () -> endpoints.stream().anyMatch(url -> puts(url, "after-kill")));
        assertOnlyTheTeamHas("after-kill", stores.getLast());
    }
}
