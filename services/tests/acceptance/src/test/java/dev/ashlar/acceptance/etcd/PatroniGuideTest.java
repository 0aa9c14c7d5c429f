package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The configuration of the guide in a real Patroni. */
@Tag("programs")
class PatroniGuideTest {
    /** The shortest times that Patroni takes. */
    private static final String TIMES = "{ttl: 20, loop_wait: 2, retry_timeout: 9}";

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

    @TempDir
    private Path directory;

    @Test
    void thePrimaryStaysWhileStoresGoAndIsReplacedWhenItDies() throws Exception {
        Guide.program("PATRONI");
        Secrets secrets = Guide.setUp(directory.resolve("secret"));
        try (LocalCluster cluster =
                        LocalCluster.start("patroni-guide", new ClusterSize(3, 1, 1), secrets.withTokens());
                EtcdService service = new EtcdService(cluster);
                PatroniMember first = member("first", service, secrets);
                PatroniMember second = member("second", service, secrets)) {
            first.start();
            cluster.await("a primary", () -> first.is("primary"));
            second.start();
            cluster.await("a replica", () -> second.is("replica"));
            String root = secrets.tokens().get("root");
            assertThat(first.log()).contains("etcd server http://postgres.ashlar.svc:2379");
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

            assertThat(first.log()).doesNotContain("demot");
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

    private PatroniMember member(String name, EtcdService service, Secrets secrets) throws IOException {
        Files.writeString(directory.resolve("sitecustomize.py"), RESOLVER.formatted(service.port()));
        String settings =
                Guide.block("etcd3:").replace("TOKEN", "'" + secrets.tokens().get("patroni") + "'");
        return new PatroniMember(directory, name, settings, TIMES, "patroni-guide");
    }
}
