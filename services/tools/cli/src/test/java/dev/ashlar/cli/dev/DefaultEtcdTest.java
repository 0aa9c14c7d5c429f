package dev.ashlar.cli.dev;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class DefaultEtcdTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    Path data;

    /** Whether a run serves etcd's API, with this port as its first one. */
    private boolean serves(int port) {
        DevOptions options = new DevOptions(1, 1, 1, data, new PortPlan(port - 2_379), false);
        return DefaultEtcd.add(options, new PrintStream(printed, true, StandardCharsets.UTF_8))
                .etcd();
    }

    /** A port below the ephemeral ones, so that the other ports of the plan exist. */
    private static ServerSocket listen() throws IOException {
        for (int port = 21_379; ; port += 20) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (java.net.BindException taken) {
                assertThat(port).isLessThan(30_000);
            }
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = listen()) {
            return socket.getLocalPort();
        }
    }

    @Test
    void aTakenPortLeavesTheApiOffAndIsNamed() throws IOException {
        try (ServerSocket other = listen()) {
            assertThat(serves(other.getLocalPort())).isFalse();
            assertThat(printed.toString(StandardCharsets.UTF_8)).contains("port " + other.getLocalPort() + " is taken");
        }
    }

    @Test
    void aFreePortTurnsTheApiOn() throws IOException {
        assertThat(serves(freePort())).isTrue();
        assertThat(printed.size()).isZero();
    }
}
