package dev.ashlar.measure.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.launch.LocalProcess;

/**
 * Stock etcd members on loopback with fsync on and the flags of a fair run: {@code --log-level error}, a quota that is
 * never reached, a snapshot every 100,000 entries.
 */
public final class EtcdCluster implements Cluster {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    /** With TLS, the health of a member is on a plain port this far above its client port. */
    private static final int HEALTH_PORTS = 50;

    private final Path dir;
    private final Optional<Path> tls;
    private final List<LocalProcess> processes = new ArrayList<>();
    private final List<InetSocketAddress> members;

    private EtcdCluster(Path dir, Optional<Path> tls, List<InetSocketAddress> members) {
        this.tls = tls;
        this.dir = dir;
        this.members = members;
    }

    /**
     * Starts {@code size} members below {@code dir}, client ports from {@code basePort}, peer ports 100 above; returns
     * when all are healthy.
     */
    public static EtcdCluster start(Path binary, Path dir, int size, int basePort) throws InterruptedException {
        return start(binary, dir, size, basePort, Optional.empty());
    }

    /** With certificates, clients use TLS and peers mutual TLS. */
    public static EtcdCluster start(Path binary, Path dir, int size, int basePort, Optional<Path> tls)
            throws InterruptedException {
        String host = tls.isPresent() ? "https://127.0.0.1:" : "http://127.0.0.1:";
        EtcdCluster cluster = new EtcdCluster(
                dir,
                tls,
                IntStream.range(0, size)
                        .mapToObj(i -> Loopback.port(basePort + i))
                        .toList());
        cluster.closeAtExit();
        String initial = IntStream.range(0, size)
                .mapToObj(i -> "etcd-" + i + "=" + host + (basePort + 100 + i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < size; i++) {
            String client = host + (basePort + i);
            String peer = host + (basePort + 100 + i);
            List<String> command = new ArrayList<>(List.of(
                    binary.toString(),
                    "--name=etcd-" + i,
                    "--data-dir=" + dir.resolve("etcd-" + i).toAbsolutePath(),
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=" + initial,
                    "--initial-cluster-token=bench",
                    "--log-level=error",
                    "--quota-backend-bytes=8589934592",
                    "--snapshot-count=100000"));
            if (tls.isPresent()) {
                command.addAll(tlsFlags(tls.get(), basePort + i));
            }
            LocalProcess process = new LocalProcess("etcd-" + i, command, Map.of(), dir.resolve("etcd-" + i + ".log"));
            process.start();
            cluster.processes.add(process);
        }
        Waiting.until("etcd to be healthy", START_LIMIT, cluster::healthy);
        return cluster;
    }

    /** With another port for HTTP, etcd serves gRPC over TLS by its faster server. */
    private static List<String> tlsFlags(Path certificates, int port) {
        return List.of(
                "--cert-file=" + certificates.resolve("tls.crt"),
                "--key-file=" + certificates.resolve("tls.key"),
                "--peer-cert-file=" + certificates.resolve("tls.crt"),
                "--peer-key-file=" + certificates.resolve("tls.key"),
                "--peer-trusted-ca-file=" + certificates.resolve("ca.crt"),
                "--peer-client-cert-auth",
                "--listen-client-http-urls=https://127.0.0.1:" + (port + HEALTH_PORTS / 2),
                "--listen-metrics-urls=http://127.0.0.1:" + (port + HEALTH_PORTS));
    }

    private boolean healthy() {
        requireAlive();
        return members.stream().allMatch(member -> page(member, "/health").contains("\"true\""));
    }

    private String page(InetSocketAddress member, String path) {
        return HttpProbe.get(uri(tls.isPresent() ? Loopback.port(member.getPort() + HEALTH_PORTS) : member) + path)
                .body();
    }

    @Override
    public double allocatedBytes() {
        return members.stream()
                .mapToDouble(member -> Allocation.ofGo(page(member, "/metrics")))
                .sum();
    }

    private static String uri(InetSocketAddress member) {
        return "http://" + member.getHostString() + ":" + member.getPort();
    }

    /** Client addresses of all members. */
    public List<InetSocketAddress> members() {
        return members;
    }

    /** The client address of the member that leads now. */
    public InetSocketAddress leader() {
        for (InetSocketAddress member : members) {
            try {
                JsonNode status = new ObjectMapper()
                        .readTree(HttpProbe.post(uri(member) + "/v3/maintenance/status", "{}")
                                .body());
                String self = status.path("header").path("member_id").asText();
                if (!self.isEmpty() && self.equals(status.path("leader").asText())) {
                    return member;
                }
            } catch (IOException e) {
                throw new UncheckedIOException("etcd's status cannot be read", e);
            }
        }
        throw new IllegalStateException("no etcd member says that it leads");
    }

    @Override
    public List<LocalProcess> processes() {
        return processes;
    }

    @Override
    public Optional<Path> tls() {
        return tls;
    }

    @Override
    public Path dir() {
        return dir;
    }
}
