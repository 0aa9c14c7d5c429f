package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

/** What a store holds for the connections to both of its ports. */
@Tag("faults")
class ManyConnectionsTest {
    private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress LEAKING = InetAddress.ofLiteral("127.0.0.2");
    private static final String MEMORY = "ashlar_connection_memory_bytes";
    /** Below the limit for one address. */
    private static final int CONNECTIONS_MAX = 4_000;

    private static LocalCluster cluster;
    private static ServerProcess store;
    private static List<Integer> ports;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start("many-connections", new ClusterSize(1, 1, 1), EtcdCluster.SETTINGS);
        store = cluster.stores().getFirst();
        ports = List.of(store.ports().http(), store.etcdPort());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void connectionsBeyondTheMemoryAreRefusedAndOthersAreServed() throws IOException {
        Socket earlier = connect(LOCAL, store.etcdPort());

        // Long heads fill the memory with fewer connections.
        while (isServed(connect(LEAKING, store.ports().http()), 100)) {
            assertThat(sockets).hasSizeLessThan(CONNECTIONS_MAX);
        }
        for (int i = 0; i < 300; i++) {
            connect(LEAKING, ports.get(i % 2));
        }

        assertThat(cluster.metric(cluster.stores(), MEMORY)).isGreaterThan(128 << 20);
        assertThat(cluster.isReady(store)).isTrue();
        assertThat(isServed(earlier, 0)).isTrue();
        for (int port : ports) {
            assertThat(isServed(connect(LOCAL, port), 0))
                    .as("another address at port %d", port)
                    .isTrue();
        }
        assertThat(store.logContains("The limit of memory leaves no room")).isTrue();
        disconnect();
        cluster.await("the memory to be free", () -> cluster.metric(cluster.stores(), MEMORY) < 1 << 20);
    }

    /** Regression: the first probe came after two hours on etcd's port, and never on the HTTP port. */
    @Test
    void aSilentClientIsProbedWithinHalfAMinute() throws IOException {
        for (int port : ports) {
            Socket socket = connect(LOCAL, port);

            // Timer 2 is that of keep-alive, in hundredths of a second.
            Pattern row = Pattern.compile(":%04X \\w+:%04X 01 \\S+ 02:(\\w+)".formatted(port, socket.getLocalPort()));
            cluster.await("a keep-alive timer at port " + port, () -> Stream.of("tcp", "tcp6")
                    .flatMap(table -> row.matcher(socketTable(table)).results())
                    .anyMatch(timer -> Long.parseLong(timer.group(1), 16) <= 3_000));
        }
    }

    private static String socketTable(String name) {
        try {
            Path table = Path.of("/proc/net", name);
            return Files.exists(table) ? Files.readString(table) : "";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Socket connect(InetAddress from, int port) throws IOException {
        Socket socket = new Socket(LOCAL, port, from, 0);
        sockets.add(socket);
        socket.setSoTimeout((int) LocalCluster.WAIT_MAX.toMillis());
        return socket;
    }

    private static boolean isServed(Socket socket, int longHeaders) throws IOException {
        String path = socket.getPort() == store.etcdPort() ? "/version" : "/v1/kv?prefix=a";
        String padding = ("Padding: " + "x".repeat(145) + "\r\n").repeat(longHeaders);
        String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + padding + "\r\n";
        try {
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(12), US_ASCII).equals("HTTP/1.1 200");
        } catch (SocketException reset) {
            return false;
        }
    }
}
