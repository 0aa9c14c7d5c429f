package dev.ashlar.cli.dev;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DefaultEtcdTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    Path data;

    /** Whether a run serves etcd's API, with this port as its first one. */
    private boolean serves(int port, boolean fresh) throws IOException {
        DevOptions options = new DevOptions(1, 1, 1, data, new PortPlan(port - 2_379), false);
        return DefaultEtcd.add(options, fresh, new PrintStream(printed, true, StandardCharsets.UTF_8))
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
            assertThat(serves(other.getLocalPort(), false)).isFalse();
            assertThat(printed.toString(StandardCharsets.UTF_8)).contains("port " + other.getLocalPort() + " is taken");
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false, true", "4, false, true", "3, false, false", "1, false, false", "3, true, true"})
    void onlyNewDataAndDataOfFormat4HaveTheApi(int format, boolean fresh, boolean expected) throws IOException {
        if (format > 0) {
            Files.writeString(
                    Files.createDirectory(data.resolve("coordinator-0")).resolve("disk"),
                    "format=" + format + "\ndisk_id=0123456789abcdef\n");
        }

        assertThat(serves(freePort(), fresh)).isEqualTo(expected);
        assertThat(printed.toString(StandardCharsets.UTF_8).contains("ashlar finalize"))
                .isEqualTo(!expected);
    }
}
