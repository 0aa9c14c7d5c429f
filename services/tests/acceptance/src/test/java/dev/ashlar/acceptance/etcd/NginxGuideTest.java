package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;

import static org.assertj.core.api.Assertions.assertThat;

/** The lines for nginx in docs/etcd.md, in a real nginx. */
@Tag("programs")
class NginxGuideTest {
    private static final String CONFIGURATION = """
            daemon off; master_process off; pid nginx.pid; error_log stderr;
            events {}
            http {
              access_log off; client_body_temp_path body; proxy_temp_path proxy;
              fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
              server { listen 127.0.0.1:%1$d http2; location / { grpc_pass 127.0.0.1:%3$d;
                %4$s
              } }
              server { listen 127.0.0.1:%2$d; location / { proxy_pass http://127.0.0.1:%3$d;
                %5$s
              } }
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void clientsOfBothProtocolsReachTheirKeyspace() throws IOException {
        String program = Guide.program("NGINX");
        try (EtcdCluster etcd = EtcdCluster.start("nginx-guide", 1).finalized()) {
            ServerProcess store = etcd.cluster().stores().getFirst();
            AshlarCli.Ran created = AshlarCli.run(store.ports().url(), "keyspace", "create", "team-a");
            assertThat(created.exit()).as(created.output()).isZero();
            Ports ports = FreePorts.take();
            Files.writeString(
                    directory.resolve("nginx.conf"),
                    CONFIGURATION.formatted(
                            ports.http(),
                            ports.peer(),
                            store.etcdPort(),
                            line("grpc_set_header"),
                            line("proxy_set_header")));
            LocalProcess nginx = new LocalProcess(
                    "nginx",
                    List.of(program, "-p", directory.toString(), "-e", "stderr", "-c", "nginx.conf"),
                    Map.of(),
                    Path.of("target/acceptance-logs/nginx-guide.txt"));
            nginx.start();
            HostClient client = new HostClient("team-a");

            try (HeavyClient grpc = new HeavyClient(HeavyClient.Pace.FAST)) {
                Awaitility.await("a put through nginx")
                        .atMost(Duration.ofMinutes(2))
                        .failFast(() -> !nginx.isAlive())
                        .ignoreExceptions()
                        .until(() -> client.call(
                                        ports.peer(), "kv/put", "{\"key\":\"" + EtcdCluster.base64("json") + "\"}")
                                .has("header"));
                var unused =
                        grpc.grpc(ports.http(), "team-a:2379", "/etcdserverpb.KV/Put", HeavyClient.message(1, "grpc"));
            } finally {
                nginx.kill();
            }

            assertThat(client.call(store, "kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}")
                            .findValuesAsText("key"))
                    .containsExactly(EtcdCluster.base64("grpc"), EtcdCluster.base64("json"));
        }
    }

    private static String line(String directive) throws IOException {
        return Files.readAllLines(LocalCluster.home().resolve("docs/etcd.md")).stream()
                .filter(line -> line.strip().startsWith(directive))
                .findFirst()
                .orElseThrow();
    }
}
