package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.etcd.proto.CopyPosition;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code ashlar migrate} from a stock etcd, {@code ETCD}, through a store that does not lead.
 * {@code -Dashlar.migrate.mib=1024} sets the size of the data.
 */
@Tag("suites")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MigrateTest {
    private static final int MIB = Integer.getInteger("ashlar.migrate.mib", 16);
    private static final int KEYS_PER_MIB = 128;
    private static final int VALUE_BYTES_MAX = 1_000;
    private static final long PEAK_MIB_MAX = 450;
    private static final String LEASE = "4711";
    private static final String ALL = "'key':'AA==','range_end':'AA=='";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private LocalCluster cluster;
    private ServerProcess follower;

    @TempDir
    private Path directory;

    /** The JSON gateway of etcd or of a keyspace. Bodies have single quotes in the place of double ones. */
    private record Side(HostClient client, int port) {
        Side(StockEtcd etcd) {
            this(new HostClient("127.0.0.1"), etcd.port());
        }

        JsonNode call(String path, String body) {
            return client.call(port, path, body.replace('\'', '"'));
        }

        /** Returns the revision of a call that must succeed. */
        long ok(String path, String body) {
            JsonNode response = call(path, body);
            assertThat(response.has("header")).as("%s: %s", path, response).isTrue();
            return response.path("header").path("revision").asLong();
        }

        long revision() {
            return ok("kv/range", "{'key':'AA=='}");
        }

        long put(String key, String value) {
            return ok("kv/put", putOf(key, value));
        }

        /**
         * Events of all keys with their previous versions, or the response that cancels the watch. Of a store, they are those of
         * {@code default}: the JDK's client, which joins the chunks of a long response, cannot name another host.
         */
        List<JsonNode> events(long from, long to) throws IOException {
            String request = "{'create_request':{" + ALL + ",'prev_kv':true,'start_revision':" + from + "}}";
            List<JsonNode> events = new ArrayList<>();
            HttpRequest watch = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/watch"))
                    .POST(BodyPublishers.ofString(request.replace('\'', '"')))
                    .build();
            try (Stream<String> responses =
                    HTTP.sendAsync(watch, BodyHandlers.ofLines()).join().body()) {
                Iterator<String> next =
                        responses.filter(line -> !line.isBlank()).iterator();
                while (events.isEmpty()
                        || events.getLast().at("/kv/mod_revision").asLong() < to) {
                    JsonNode response = new ObjectMapper().readTree(next.next());
                    if (!response.has("result")
                            || response.at("/result/canceled").asBoolean()) {
                        return List.of(response);
                    }
                    response.at("/result/events").forEach(events::add);
                }
            }
            return events;
        }

        /** The next keys with all their fields. */
        JsonNode page(byte[] last) {
            String from = Base64.getEncoder().encodeToString(Arrays.copyOf(last, last.length + 1));
            return call("kv/range", "{'key':'" + from + "','range_end':'AA==','limit':256}")
                    .path("kvs");
        }
    }

    @BeforeAll
    void startCluster() {
        Guide.program("ETCD");
        cluster = EtcdCluster.startWithValueLimit("migrate", VALUE_BYTES_MAX)
                .finalized()
                .cluster();
        ServerProcess leader = cluster.leaderOf("any");
        follower = cluster.stores().stream()
                .filter(store -> store != leader)
                .findFirst()
                .orElseThrow();
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void aPlantedDifferenceIsFoundAndTheCopyIsDiscarded() throws Exception {
        try (StockEtcd stock = new StockEtcd(directory.resolve("etcd"), "migrate/planted")) {
            Side etcd = new Side(stock);
            long created = etcd.put("a", "first");
            assertThat(migrate(stock).exit()).as("without a confirmation").isEqualTo(1);

            plant(
                    etcd,
                    KeyValue.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setCreateRevision(created)
                            .setModRevision(created + 1)
                            .setVersion(2)
                            .setValue(ByteString.copyFromUtf8("wrong")));
            etcd.put("a", "right");
            Ran compared = migrate(stock, "--cutover");

            assertThat(compared.output()).contains("the key a has another value in the copy");
            assertThat(compared.exit()).isEqualTo(3);
            assertClosed();
            assertThat(migrate(stock, "--abort").output()).contains("discarded the copy");
            assertThat(keyspace("default").page(new byte[0])).isEmpty();
            assertThat(keyspace("default").revision()).isEqualTo(1);
            assertThat(kv("GET", "a").statusCode()).isEqualTo(404);
        }
    }

    @Test
    @Order(2)
    void anEtcdMovesUnderLoadAndBack() throws Exception {
        try (StockEtcd stock = new StockEtcd(
                        directory.resolve("etcd"), "migrate/load", "--quota-backend-bytes=" + (8L << 30));
                Writer writer = new Writer(new Side(stock))) {
            Side etcd = new Side(stock);
            Side ashlar = keyspace("default");
            long beforeCopy = fill(etcd);
            assertThat(migrate(stock, "--dry-run").output())
                    .contains("would copy " + (MIB * KEYS_PER_MIB + 3) + " keys", "1 lease");
            assertThat(ashlar.revision()).isEqualTo(1);
            writer.start();

            long duringCopy;
            try (RunningMigration interrupted = new RunningMigration(directory, follower, stock)) {
                cluster.await("a part of the copy", () -> copiedBytes() > 1 << 20);
                duringCopy = etcd.revision();
                assertThat(interrupted.output()).contains("copying from revision");
            }
            assertClosed();
            try (RunningMigration tooEarly = new RunningMigration(directory, follower, stock)) {
                tooEarly.awaitReady();
                assertThat(tooEarly.peakMib()).isLessThan(PEAK_MIB_MAX);
                System.out.println("peak memory of the command: " + tooEarly.peakMib() + " MiB");
                assertThat(tooEarly.cutOver()).as(tooEarly.output()).isEqualTo(3);
                assertThat(tooEarly.output()).contains("continuing the copy", "there was no cutover");
                System.out.print(tooEarly.output());
            }
            assertClosed();
            try (RunningMigration migration = new RunningMigration(directory, follower, stock)) {
                migration.awaitReady();
                writer.awaitWrites();
                writer.close();
                assertThat(migration.cutOver()).as(migration.output()).isZero();
                System.out.print(migration.output());
            }

            long cutover = etcd.revision();
            assertThat(ashlar.revision()).isEqualTo(cutover);
            assertSameKeys(etcd, ashlar);
            assertThat(ashlar.events(duringCopy + 1, cutover)).isEqualTo(etcd.events(duringCopy + 1, cutover));
            assertThat(ashlar.events(beforeCopy, cutover).getFirst().toString()).contains("compact_revision");
            assertThat(ashlar.call("lease/timetolive", "{'ID':" + LEASE + ",'keys':true}")
                            .toString())
                    .contains("\"grantedTTL\":\"7200\"", base64("leased"));
            assertThat(migrate(stock).output()).contains("etcd has not moved since");

            String copiedTag = kv("GET", "leased").headers().firstValue("ETag").orElseThrow();
            assertThat(kv("PUT", "new").headers().firstValue("ETag").orElseThrow())
                    .isNotEqualTo(copiedTag);
            assertThat(ashlar.events(cutover + 1, cutover + 1)
                            .getFirst()
                            .at("/kv/key")
                            .asText())
                    .isEqualTo(base64("new"));

            etcd.put("straggler", "late");
            Ran moved = migrate(stock);
            assertThat(moved.output()).contains("etcd has moved to revision " + (cutover + 1));
            assertThat(moved.exit()).isEqualTo(3);
        }
        assertWayBack();
    }

    /** As kubeadm and hardened installations run it: client certificates with a name, logins, and no gateway. */
    @Test
    @Order(3)
    void anEtcdWithClientCertificatesAndUsersMovesIntoANewKeyspace() throws Exception {
        Path server = directory.resolve("server");
        TlsFiles.makeCertificates(server);
        Path root = Secrets.certificate(directory.resolve("clients"), "root");
        Map<String, String> tls = Map.of(
                "ETCDCTL_CACERT", server.resolve("ca.crt").toString(),
                "ETCDCTL_CERT", root.resolve("tls.crt").toString(),
                "ETCDCTL_KEY", root.resolve("tls.key").toString());
        try (StockEtcd stock = new StockEtcd(
                directory.resolve("etcd"),
                "migrate/tls",
                "--cert-file=" + server.resolve("tls.crt"),
                "--key-file=" + server.resolve("tls.key"),
                "--trusted-ca-file=" + directory.resolve("clients/ca.crt"),
                "--client-cert-auth",
                "--enable-grpc-gateway=false")) {
            shell(tls, "export ETCDCTL_ENDPOINTS=" + stock.url() + """

                    etcdctl put app/a 1; etcdctl put secret 2
                    etcdctl role add app; etcdctl role grant-permission app --prefix read app/
                    for user in root app other; do etcdctl user add "$user:$user-password"; done
                    etcdctl user grant-role app app; etcdctl user grant-role root root; etcdctl auth enable
                    """);
            List<String> options = new ArrayList<>(List.of("--keyspace", "team-a", "--cutover"));
            assertThat(migrate(stock, options).output()).contains("--from-cacert");
            options.addAll(List.of("--from-cacert", tls.get("ETCDCTL_CACERT")));
            assertThat(migrate(stock, options).output()).contains("--from-cert");
            options.addAll(List.of("--from-cert", tls.get("ETCDCTL_CERT"), "--from-key", tls.get("ETCDCTL_KEY")));
            assertThat(migrate(stock, options).output()).contains("Give root one with --passwords");
            Path passwords = Files.writeString(directory.resolve("passwords"), "app:app-password\r\n");
            options.addAll(List.of("--passwords", passwords.toString(), "--from-user", "root:root-password"));

            Ran ran = migrate(stock, options);

            assertThat(ran.output()).contains("sets one: other\n", "migrated into the keyspace team-a at revision 3");
        }
        Side anonymous = keyspace("team-a");
        assertThat(anonymous.call("kv/range", "{" + ALL + "}").toString()).contains("user name is empty");
        Side app = login("app", "app-password");
        assertThat(app.ok("kv/range", "{'key':'" + base64("app/a") + "'}")).isEqualTo(3);
        assertThat(app.call("kv/range", "{'key':'" + base64("secret") + "'}").toString())
                .contains("permission denied");
        assertThat(anonymous
                        .call("auth/authenticate", "{'name':'other','password':'!'}")
                        .toString())
                .contains("authentication failed");
        login("root", "root-password").ok("auth/user/changepw", "{'name':'other','password':'new'}");
        login("other", "new");
    }

    @Test
    @Order(4)
    void aLargeDeletionArrivesAndAnEndedLeaseIsNoWrite() throws Exception {
        try (StockEtcd stock = new StockEtcd(directory.resolve("etcd"), "migrate/deletion", "--max-txn-ops=1000")) {
            Side etcd = new Side(stock);
            for (int from = 0; from < 60_000; from += 1_000) {
                String puts = IntStream.range(from, from + 1_000)
                        .mapToObj(i -> "{'request_put':" + putOf(keyOf(i), "") + "}")
                        .collect(Collectors.joining(","));
                etcd.ok("kv/txn", "{'success':[" + puts + "]}");
            }
            etcd.ok("lease/grant", "{'ID':" + LEASE + ",'TTL':7200}");
            etcd.ok("kv/put", "{'key':'" + base64("leased") + "','lease':" + LEASE + "}");

            try (RunningMigration migration = new RunningMigration(directory, follower, stock, "-k", "emptied")) {
                migration.awaitReady();
                etcd.ok("kv/deleterange", "{'key':'" + base64("data/") + "','range_end':'" + base64("data0") + "'}");
                assertThat(migration.cutOver()).as(migration.output()).isZero();
                assertThat(migration.output()).endsWith("http://emptied.localhost:" + follower.etcdPort() + "\n");
            }

            assertSameKeys(etcd, keyspace("emptied"));
            etcd.ok("lease/revoke", "{'ID':" + LEASE + "}");
            assertThat(migrate(stock, "-k", "emptied").output()).contains("leases have ended", "An earlier run");
        }
    }

    @Test
    @Order(5)
    void theClusterItselfIsNoSource() {
        Ran ran = AshlarCli.run(
                follower.ports().url(),
                "migrate",
                "--from",
                "http://127.0.0.1:" + follower.etcdPort(),
                "-k",
                "itself",
                "--cutover");

        assertThat(ran.output()).contains("this Ashlar cluster itself");
        assertThat(ran.exit()).isEqualTo(3);
    }

    // ---- The source

    /** Returns the last revision. */
    private static long fill(Side etcd) {
        Random random = new Random(1);
        byte[] value = new byte[(1 << 20) / KEYS_PER_MIB];
        for (int mib = 0; mib < MIB; mib++) {
            String puts = IntStream.range(mib * KEYS_PER_MIB, (mib + 1) * KEYS_PER_MIB)
                    .mapToObj(i -> {
                        random.nextBytes(value);
                        return "{'request_put':{'key':'" + base64(keyOf(i)) + "','value':'"
                                + Base64.getEncoder().encodeToString(value) + "'}}";
                    })
                    .collect(Collectors.joining(","));
            etcd.ok("kv/txn", "{'success':[" + puts + "]}");
        }
        etcd.put("large", "x".repeat(1_400_000));
        etcd.ok("kv/put", "{'key':'/wD+','value':'AP8='}");
        etcd.ok("lease/grant", "{'ID':" + LEASE + ",'TTL':7200}");
        return etcd.ok("kv/put", "{'key':'" + base64("leased") + "','lease':" + LEASE + "}");
    }

    private static String keyOf(int number) {
        return "data/%07d".formatted(number);
    }

    private static String putOf(String key, String value) {
        return "{'key':'" + base64(key) + "','value':'" + base64(value) + "'}";
    }

    /** Overwrites, deletes and creates keys all over the data. */
    private final class Writer implements AutoCloseable {
        private final Side etcd;
        private final AtomicLong writes = new AtomicLong();
        private volatile boolean isStopped;
        private CompletableFuture<Void> done = CompletableFuture.completedFuture(null);

        Writer(Side etcd) {
            this.etcd = etcd;
        }

        void start() {
            done = CompletableFuture.runAsync(this::write, Thread::startVirtualThread);
        }

        private void write() {
            Random random = new Random(2);
            while (!isStopped) {
                int at = random.nextInt(MIB * KEYS_PER_MIB);
                String put = "{'request_put':" + putOf(keyOf(at), "write " + writes.get()) + "}";
                String delete = "{'request_delete_range':{'key':'" + base64(keyOf(at + 1)) + "','range_end':'"
                        + base64(keyOf(at + 3)) + "'}}";
                etcd.ok(
                        "kv/txn",
                        "{'success':[" + put + (writes.incrementAndGet() % 8 == 0 ? "," + delete : "") + "]}");
                // A steady load that leaves most keys as they were.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }

        void awaitWrites() {
            long goal = writes.get() + 10;
            cluster.await("more writes", () -> writes.get() >= goal || done.isDone());
        }

        @Override
        public void close() {
            isStopped = true;
            done.join();
        }
    }

    // ---- The target

    private Side keyspace(String name) {
        return new Side(new HostClient(name), follower.etcdPort());
    }

    private Side login(String user, String password) {
        JsonNode login =
                keyspace("team-a").call("auth/authenticate", "{'name':'" + user + "','password':'" + password + "'}");
        assertThat(login.has("token")).as(login.toString()).isTrue();
        return new Side(new HostClient("team-a", login.get("token").asText()), follower.etcdPort());
    }

    @Test
    void aMigrationCopiesValuesThatExceedTheLimitForClients() {
        try (StockEtcd stock = new StockEtcd(directory.resolve("etcd"), "migrate/large")) {
            String value = "v".repeat(VALUE_BYTES_MAX + 1);
            String path = "/v1/keyspaces/large/kv/a";
            new Side(stock).put("a", value);

            Ran ran = migrate(stock, "--keyspace", "large", "--cutover");

            assertThat(ran.exit()).as(ran.output()).isZero();
            assertThat(send("GET", path, new byte[0]).body()).isEqualTo(value);
            assertThat(send("PUT", path, new byte[VALUE_BYTES_MAX + 1]).statusCode())
                    .isEqualTo(413);
        }
    }

    private Ran migrate(StockEtcd stock, String... options) {
        return migrate(stock, List.of(options));
    }

    private Ran migrate(StockEtcd stock, List<String> options) {
        return AshlarCli.run(
                follower.ports().url(),
                Stream.concat(Stream.of("migrate", "--from", stock.url(), "--timeout", "60"), options.stream())
                        .toArray());
    }

    /** Writes a forged change into the copy, as the one after etcd's present revision. */
    private void plant(Side etcd, KeyValue.Builder change) {
        JsonNode header = etcd.call("kv/range", "{'key':'AA=='}").path("header");
        byte[] step = CopyStep.newBuilder()
                .setKind(CopyStep.Kind.WRITE)
                .setSource(Long.parseUnsignedLong(header.path("cluster_id").asText()))
                .setPosition(CopyPosition.newBuilder()
                        .setRevision(header.path("revision").asLong()))
                .addChanges(Event.newBuilder().setKv(change))
                .setEndsRevision(true)
                .build()
                .toByteArray();
        assertThat(send("POST", "/v1/keyspaces/default/copy", step).statusCode())
                .isEqualTo(200);
    }

    private long copiedBytes() {
        return Long.parseLong(
                send("GET", "/v1/keyspaces", new byte[0]).body().replaceFirst("(?s).*?\"bytes\":(\\d+).*", "$1"));
    }

    private HttpResponse<String> kv(String method, String key) {
        return send(method, "/v1/kv/" + key, new byte[0]);
    }

    private HttpResponse<String> send(String method, String path, byte[] body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(follower.ports().url() + path))
                .method(method, BodyPublishers.ofByteArray(body))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString()).join();
    }

    private void assertClosed() throws IOException {
        Side ashlar = keyspace("default");
        assertThat(List.of(
                        ashlar.call("kv/range", "{" + ALL + "}"),
                        ashlar.call("kv/put", putOf("early", "")),
                        ashlar.call("lease/grant", "{'TTL':60}"),
                        ashlar.events(1, 1).getFirst()))
                .allSatisfy(response -> assertThat(response.toString()).contains("opens at the cutover"));
        assertThat(send("GET", "/v1/keyspaces", new byte[0]).body()).contains("\"migrating\"");
        assertThat(List.of(kv("GET", "a"), kv("PUT", "early")))
                .allSatisfy(response -> assertThat(response.statusCode()).isEqualTo(503));
    }

    /** Compares by the gateways, so that the command's own comparison plays no part. */
    private static void assertSameKeys(Side etcd, Side ashlar) throws IOException {
        byte[] last = {};
        for (JsonNode page = etcd.page(last); !page.isEmpty(); page = etcd.page(last)) {
            assertThat(ashlar.page(last).equals(page))
                    .as("the keys after %s are equal", new String(last, StandardCharsets.UTF_8))
                    .isTrue();
            last = page.get(page.size() - 1).path("key").binaryValue();
        }
        assertThat(ashlar.page(last)).isEmpty();
    }

    /** Runs the commands of the guide, on a few of the keys. */
    private void assertWayBack() throws Exception {
        Side ashlar = keyspace("default");
        for (int from = KEYS_PER_MIB; from < MIB * KEYS_PER_MIB; from += 10_000) {
            String range = "'key':'" + base64(keyOf(from)) + "','range_end':'" + base64(keyOf(from + 10_000)) + "'";
            ashlar.ok("kv/deleterange", "{" + range + "}");
        }
        try (StockEtcd stock = new StockEtcd(directory.resolve("back"), "migrate/back")) {
            shell(
                    Map.of("KEYSPACE", "127.0.0.1:" + follower.etcdPort(), "NEW_ETCD", "127.0.0.1:" + stock.port()),
                    Guide.block("docs/import.md", "count()"));

            ashlar.ok("lease/revoke", "{'ID':" + LEASE + "}");
            JsonNode expected = ashlar.page(new byte[0]);
            JsonNode mirrored = new Side(stock).page(new byte[0]);
            assertThat(mirrored.findValuesAsText("key"))
                    .contains(base64("new"), base64("large"))
                    .isEqualTo(expected.findValuesAsText("key"));
            assertThat(mirrored.findValuesAsText("value").equals(expected.findValuesAsText("value")))
                    .as("the values are equal")
                    .isTrue();
        }
    }

    private void shell(Map<String, String> environment, String script) throws Exception {
        Path output = Files.createTempFile(directory, "shell", ".txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        builder.environment().merge("PATH", StockEtcd.programs().toString(), (path, first) -> first + ":" + path);
        Process shell = builder.start();
        try {
            assertThat(shell.waitFor(3, TimeUnit.MINUTES) && shell.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
