package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The configuration of the guide in a real Patroni, {@code PATRONI}, with the programs of PostgreSQL in {@code POSTGRES_BIN}.
 * PostgreSQL does not run as root, so root starts it as the user {@code nobody}.
 */
@Tag("programs")
class PatroniGuideTest {
    /** Settings beside those of the guide, with the shortest times that Patroni takes. */
    private static final String REST = """
            scope: shop
            name: %1$s
            restapi: {listen: '127.0.0.1:%2$d', connect_address: '127.0.0.1:%2$d'}
            bootstrap:
              dcs: {ttl: 20, loop_wait: 2, retry_timeout: 9}
              initdb: [no-sync, {auth: trust}]
            postgresql:
              listen: 127.0.0.1:%3$d
              connect_address: 127.0.0.1:%3$d
              data_dir: %4$s/%1$s
              pgpass: %4$s/%1$s.pgpass
              bin_dir: %5$s
              parameters: {unix_socket_directories: %4$s}
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
            watchdog: {mode: 'off'}
            """;

    /** Stands in for the DNS of Kubernetes, so that Patroni gets the host name of the guide. Python loads it at its start. */
    private static final String RESOLVER = """
            import socket
            real = socket.getaddrinfo
            def resolve(host, port, *rest, **named):
                if (host, port) == ("postgres.ashlar.svc", 2379):
                    host, port = "127.0.0.1", %d
                return real(host, port, *rest, **named)
            socket.getaddrinfo = resolve
            """;

    private static final String ALL_KEYS = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @Test
    void thePrimaryStaysWhileStoresGoAndIsReplacedWhenItDies() throws Exception {
        Guide.program("PATRONI");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Secrets secrets = Guide.setUp(directory.resolve("secret"));
        try (LocalCluster cluster =
                        LocalCluster.start("patroni-guide", new ClusterSize(3, 1, 1), secrets.withTokens());
                EtcdService service = new EtcdService(cluster);
                Member first = new Member("first", service, secrets);
                Member second = new Member("second", service, secrets)) {
            first.process.start();
            cluster.await("a primary", () -> first.is("primary"));
            second.process.start();
            cluster.await("a replica", () -> second.is("replica"));
            String root = secrets.tokens().get("root");
            assertThat(Files.readString(first.process.log())).contains("etcd server http://postgres.ashlar.svc:2379");
            assertThat(new HostClient("postgres", root)
                            .call(service.port(), "kv/range", ALL_KEYS)
                            .findValuesAsText("key"))
                    .contains(EtcdCluster.base64("/service/shop/leader"));
            assertThat(new HostClient("default", root)
                            .call(service.port(), "kv/range", ALL_KEYS)
                            .fieldNames())
                    .toIterable()
                    .containsExactly("header");
            first.sql("create table orders as select 'before' as item");
            Runnable leaderRenews = () -> {
                long goal = first.renewals() + 2;
                cluster.await("the primary to renew its lock", () -> first.renewals() >= goal);
            };

            service.rollingUpdate(leaderRenews);
            cluster.leaderOf("any").kill();
            leaderRenews.run();

            assertThat(Files.readString(first.process.log())).doesNotContain("demot");
            assertThat(second.is("replica")).isTrue();
            cluster.await(
                    "the row at the replica", () -> second.sql("table orders").equals("before"));

            first.close();
            cluster.await(
                    "the replica to be promoted",
                    () -> second.is("primary")
                            && second.sql("select pg_is_in_recovery()").equals("f"));

            second.sql("insert into orders values ('after')");
            assertThat(second.sql("table orders")).isEqualTo("before\nafter");
        }
    }

    /** One Patroni with its PostgreSQL. */
    private final class Member implements AutoCloseable {
        private final String bin = Guide.program("POSTGRES_BIN");
        private final Ports ports = FreePorts.take();
        private final String name;
        private final LocalProcess process;

        Member(String name, EtcdService service, Secrets secrets) throws IOException {
            this.name = name;
            Path configuration = Files.writeString(
                    directory.resolve(name + ".yml"),
                    Guide.block("etcd3:")
                                    .replace("TOKEN", "'" + secrets.tokens().get("patroni") + "'")
                            + REST.formatted(name, ports.http(), ports.peer(), directory, bin));
            Files.writeString(directory.resolve("sitecustomize.py"), RESOLVER.formatted(service.port()));
            List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
            if (System.getProperty("user.name").equals("root")) {
                command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
            }
            command.addAll(List.of(Guide.program("PATRONI"), configuration.toString()));
            process = new LocalProcess(
                    name,
                    command,
                    Map.of("HOME", directory.toString(), "PYTHONPATH", directory.toString()),
                    Path.of("target/acceptance-logs/patroni-guide", name + ".txt"));
        }

        /** Whether Patroni says that this member has a role. */
        boolean is(String role) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(ports.url() + "/" + role))
                    .timeout(Duration.ofSeconds(5))
                    .build();
            try {
                return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
            } catch (IOException notYet) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Number of Patroni's rounds that have ended with the lock of the primary renewed. */
        long renewals() {
            try {
                return Files.readAllLines(process.log()).stream()
                        .filter(line -> line.endsWith("the leader with the lock"))
                        .count();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        /** The rows of a statement, or its error. */
        String sql(String statement) {
            String server = "postgresql://postgres@127.0.0.1:" + ports.peer();
            try {
                Process psql = new ProcessBuilder(bin + "/psql", "-XAt", "-c", statement, server)
                        .redirectErrorStream(true)
                        .start();
                return new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Kills Patroni and PostgreSQL, as the loss of their machine does. PostgreSQL is no child of Patroni. */
        @Override
        public void close() throws IOException {
            process.kill();
            Path pidFile = directory.resolve(name).resolve("postmaster.pid");
            if (Files.exists(pidFile)) {
                ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst()))
                        .ifPresent(postmaster -> {
                            List<ProcessHandle> children =
                                    postmaster.descendants().toList();
                            postmaster.destroyForcibly();
                            children.forEach(ProcessHandle::destroyForcibly);
                        });
                Files.delete(pidFile);
            }
        }
    }
}
