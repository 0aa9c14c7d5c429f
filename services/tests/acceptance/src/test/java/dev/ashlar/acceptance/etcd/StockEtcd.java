package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;

/** A new etcd with one member: the program in {@code ETCD}, which has its {@code etcdctl} beside it. */
final class StockEtcd implements AutoCloseable {
    private final Ports ports = FreePorts.take();
    private final String url;
    private final LocalProcess process;

    /**
     * Starts it, and waits until its port is open.
     *
     * @param log below the logs of the acceptance tests
     * @param options with {@code --cert-file} it serves TLS
     */
    StockEtcd(Path data, String log, String... options) {
        boolean hasTls = List.of(options).stream().anyMatch(option -> option.startsWith("--cert-file"));
        url = (hasTls ? "https" : "http") + "://127.0.0.1:" + ports.http();
        String peer = "http://127.0.0.1:" + ports.peer();
        List<String> command = new ArrayList<>(List.of(
                Guide.program("ETCD"),
                "--data-dir=" + data,
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer,
                "--bcrypt-cost=4"));
        command.addAll(List.of(options));
        process = new LocalProcess("etcd", command, Map.of(), Path.of("target/acceptance-logs", log + ".txt"));
        process.start();
        Awaitility.await("the port of etcd")
                .atMost(Duration.ofMinutes(2))
                .failFast(() -> !process.isAlive())
                .ignoreException(UncheckedIOException.class)
                .until(this::accepts);
    }

    private boolean accepts() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            return socket.isConnected();
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    /** The directory of {@code etcd} and {@code etcdctl}. */
    static Path programs() {
        return Path.of(Guide.program("ETCD")).toAbsolutePath().getParent();
    }

    String url() {
        return url;
    }

    int port() {
        return ports.http();
    }

    @Override
    public void close() {
        process.kill();
    }
}
