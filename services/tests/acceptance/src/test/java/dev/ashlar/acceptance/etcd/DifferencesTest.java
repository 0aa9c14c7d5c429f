package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The marked differences in {@code docs/etcd.md}. Each test sends the same requests to a new etcd 3.7,
 * {@code ETCD}, and to a new keyspace.
 */
@Tag("suites")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DifferencesTest {
    private static final String SERVED = "\"header\"";
    private static final String UNIMPLEMENTED = "\"code\":12";
    private static final String DENIED = "permission denied";
    private static final String KEY = "{'key':'YQ=='}";
    private static final int QUOTA = 1 << 20;

    private LocalCluster cluster;
    private StockEtcd stock;
    private Server etcd;
    private Server ashlar;
    private int keyspaces;

    @TempDir
    private Path directory;

    /** One side of the comparison. Bodies have single quotes in the place of double ones. */
    private record Server(HostClient client, int port) {
        JsonNode json(String path, String body) {
            return client.call(port, path, body.replace('\'', '"'));
        }

        String call(String path, String body) {
            return json(path, body).toString();
        }

        void ok(String path, String body) {
            assertThat(call(path, body)).as(path).contains(SERVED);
        }

        Stream<JsonNode> watch() {
            return client.stream(port, "watch", "{\"create_request\":{\"key\":\"YQ==\"}}");
        }

        Server as(String user) {
            JsonNode login = json("auth/authenticate", "{'name':'" + user + "','password':'secret'}");
            return new Server(new HostClient(client.host(), login.get("token").asText()), port);
        }

        /** The whole response, with its status line. */
        String raw(String request, String header, String body) {
            String text = "%s HTTP/1.0\r\nHost: %s\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(request, client.host(), header, body.length(), body.replace('\'', '"'));
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write(text.getBytes(UTF_8));
                return new String(socket.getInputStream().readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String page(String path) {
            return raw("GET " + path, "Accept: */*", "");
        }
    }

    @BeforeAll
    void startCluster() {
        Guide.program("ETCD");
        cluster = EtcdCluster.start("etcd-differences").finalized().cluster();
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void stopEtcd() {
        stock.close();
    }

    /** @param quotaBytes 0 for the default */
    private void start(int quotaBytes) {
        String name = "team-" + keyspaces++;
        stock = new StockEtcd(
                directory.resolve(name), "etcd-differences/" + name, "--quota-backend-bytes=" + quotaBytes);
        etcd = new Server(new HostClient(name), stock.port());
        ashlar = new Server(new HostClient(name), cluster.stores().getFirst().etcdPort());
        cluster.await(
                name,
                () -> AshlarCli.run(cluster, "keyspace", "create", name, "--quota", (quotaBytes >> 20) + "MiB")
                                .exit()
                        == 0);
        cluster.await("both sides", () -> {
            try {
                return both().allMatch(server -> server.json("kv/put", KEY).has("header"));
            } catch (UncheckedIOException notYet) {
                return false;
            }
        });
    }

    private Stream<Server> both() {
        return Stream.of(etcd, ashlar);
    }

    private void compare(Function<Server, String> probe, String ofEtcd, String ofAshlar) {
        assertThat(probe.apply(etcd)).as("etcd").contains(ofEtcd);
        assertThat(probe.apply(ashlar)).as("Ashlar").contains(ofAshlar);
    }

    @Test
    void hostsPagesAndAdministration() {
        start(0);

        compare(
                server -> new Server(new HostClient("other"), server.port()).call("kv/range", KEY),
                SERVED,
                "no such keyspace");
        compare(server -> server.raw("POST /v3/kv/put", "Origin: http://other.example", KEY), " 200 ", " 403 ");
        compare(server -> server.page("/readyz/data_corruption"), " 200 ", " 404 ");
        compare(server -> server.page("/readyz/non_learner"), " 200 ", " 404 ");
        compare(server -> server.call("cluster/member/remove", "{'ID':1}"), "member not found", UNIMPLEMENTED);
        compare(
                server -> server.call("maintenance/transfer-leadership", "{'targetID':1}"),
                "transferee",
                UNIMPLEMENTED);
        compare(server -> server.call("maintenance/downgrade", "{'version':'3.6'}"), SERVED, UNIMPLEMENTED);
        compare(
                server -> "quota "
                        + server.json("maintenance/status", "{}")
                                .get("dbSizeQuota")
                                .asLong(),
                "quota " + (2L << 30),
                "quota " + cluster.data(cluster.stores().getFirst()).toFile().getTotalSpace());
        compare(
                server -> server.call("maintenance/alarm", "{'action':'ACTIVATE','alarm':'NOSPACE'}"),
                "NOSPACE",
                UNIMPLEMENTED);
    }

    @Test
    void aFullKeyspace() {
        start(QUOTA);
        String large = "{'key':'YQ==','value':'" + base64("x".repeat(20_000)) + "'}";

        both().forEach(server -> cluster.await("a refusal", () -> Stream.generate(() -> server.call("kv/put", large))
                .limit(20)
                .anyMatch(response -> response.contains("database space exceeded"))));

        compare(server -> server.call("maintenance/alarm", "{}"), "NOSPACE", "NOSPACE");
        compare(server -> server.page("/health"), " 503 ", " 503 ");
        compare(server -> server.call("kv/put", KEY), "database space exceeded", SERVED);
        compare(DifferencesTest::disarm, SERVED, "\"code\"");
    }

    private static String disarm(Server server) {
        String member =
                server.json("maintenance/alarm", "{}").at("/alarms/0/memberID").asText();
        return server.call(
                "maintenance/alarm", "{'action':'DEACTIVATE','alarm':'NOSPACE','memberID':'" + member + "'}");
    }

    @Test
    void usersAndRoles() {
        start(0);
        both().forEach(DifferencesTest::enableUsers);

        compare(server -> server.call("auth/status", "{}"), "\"revision\"", "\"revision\"");
        compare(server -> server.call("maintenance/status", "{}"), "user name is empty", "user name is empty");
        compare(server -> server.call("cluster/member/list", "{}"), "user name is empty", SERVED);
        compare(server -> server.as("user").call("lease/keepalive", "{'ID':1}"), DENIED, "\"TTL\"");
        compare(server -> server.as("user").call("kv/range", "{'key':'YQ==','range_end':'Yw=='}"), SERVED, DENIED);
        assertThat(watchAfterANewPassword(etcd, response -> true)).contains("events");
        // A store checks the rights of open watches every few seconds.
        assertThat(watchAfterANewPassword(ashlar, response -> !response.contains("events")))
                .contains("cancel_reason");
    }

    /** The user may write from a to b, and from b to c. The lease 1 has the key z. */
    private static void enableUsers(Server server) {
        server.ok("lease/grant", "{'ID':1,'TTL':1000}");
        server.ok("kv/put", "{'key':'eg==','lease':1}");
        server.ok("auth/role/add", "{'name':'role'}");
        server.ok("auth/role/grant", "{'name':'role','perm':{'permType':'READWRITE','key':'YQ==','range_end':'Yg=='}}");
        server.ok("auth/role/grant", "{'name':'role','perm':{'permType':'READWRITE','key':'Yg==','range_end':'Yw=='}}");
        Map.of("root", "root", "user", "role").forEach((user, role) -> {
            server.ok("auth/user/add", "{'name':'" + user + "','password':'secret'}");
            server.ok("auth/user/grant", "{'user':'" + user + "','role':'" + role + "'}");
        });
        server.ok("auth/enable", "{}");
    }

    private static String watchAfterANewPassword(Server server, Predicate<String> wanted) {
        Server root = server.as("root");
        try (Stream<JsonNode> watch = server.as("user").watch()) {
            Iterator<JsonNode> responses = watch.iterator();
            assertThat(responses.next().toString()).contains("created").doesNotContain("canceled");
            root.ok("auth/user/changepw", "{'name':'user','password':'other'}");
            root.ok("kv/put", KEY);
            return Stream.generate(() -> responses.next().toString())
                    .filter(wanted)
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void withoutALeader() {
        start(0);
        List<ServerProcess> majority = new ArrayList<>(cluster.stores());
        majority.removeFirst();
        cluster.awaitReplicasAgree();
        Function<Server, String> strict =
                server -> server.raw("POST /v3/kv/range", "Grpc-Metadata-hasleader: true", KEY);

        // A second member that never starts takes the majority from etcd.
        etcd.ok("cluster/member/add", "{'peerURLs':['" + FreePorts.take().url() + "']}");
        majority.forEach(ServerProcess::freeze);
        try {
            both().forEach(server ->
                    cluster.await("no leader", () -> strict.apply(server).contains("etcdserver: no leader")));

            compare(server -> server.call("kv/range", "{'key':'YQ==','serializable':true}"), "kvs", "kvs");
            compare(server -> server.call("kv/put", KEY), "deadline exceeded", "cannot reach a leader");
            compare(DifferencesTest::firstOfAWatch, "created", "created");
        } finally {
            majority.forEach(ServerProcess::thaw);
            cluster.awaitLeaders();
        }
    }

    private static String firstOfAWatch(Server server) {
        try (Stream<JsonNode> watch = server.watch()) {
            return watch.findFirst().orElseThrow().toString();
        }
    }
}
