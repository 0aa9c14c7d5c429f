package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A probe of {@code /health} on etcd's port that names a host of its choice and shows no token. */
final class HealthProbe {
    static final String HEALTHY = "200 {\"health\":\"true\",\"reason\":\"\"}";

    private HealthProbe() {}

    /** The status and the body of the response. */
    static String of(ServerProcess store, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), store.etcdPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(("GET /health HTTP/1.0\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return response.split(" ", 3)[1] + " " + response.split("\r\n\r\n", 2)[1];
        }
    }
}
