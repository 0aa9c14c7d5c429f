package dev.ashlar.access.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DeadClientsTest {
    private static String table(String remote, int retransmissions, int probes) {
        return """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
               7: 0100007F:1F90 %s:C350 01 00000020:00000000 01:00000133 %08X 10001 %8d 4711 2 0000000000000000 640 4
            """.formatted(remote, retransmissions, probes);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "retransmissions,        0200007F,                         127.0.0.2, 6 7 9 10, false, true",
        "probes,                 0200007F,                         127.0.0.2, 3 4 5 5,  true,  true",
        "a long closed window,   0200007F,                         127.0.0.2, 1 1 1 2,  true,  true",
        "one lost probe,         0200007F,                         127.0.0.2, 1 1 1 1,  true,  false",
        "IPv4 on an IPv6 socket, 0000000000000000FFFF00000200007F, 127.0.0.2, 6 7 7 8,  false, true",
        "IPv6,                   00000000000000000000000001000000, ::1,       6 7 7 8,  false, true",
        "another client,         0300007F,                         127.0.0.2, 6 7 7 8,  false, false",
        "a short outage,         0200007F,                         127.0.0.2, 0 6 7 8,  false, false",
        "two short outages,      0200007F,                         127.0.0.2, 5 7 4 7,  false, false",
        "packet loss,            0200007F,                         127.0.0.2, 1 1 2 2,  false, false",
        "no further attempts,    0200007F,                         127.0.0.2, 4 4 4 4,  false, false"
    })
    void aClientIsDeadAfterScansWithoutAResponse(
            String situation,
            String hex,
            String address,
            String attemptsByScan,
            boolean areProbes,
            boolean isDead,
            @TempDir Path folder)
            throws IOException {
        Path table = folder.resolve("tcp");
        DeadClients clients = new DeadClients(List.of(table));

        for (String word : attemptsByScan.split(" ", -1)) {
            int attempts = Integer.parseInt(word);
            Files.writeString(table, table(hex, areProbes ? 0 : attempts, areProbes ? attempts : 0));
            clients.scan();
        }

        assertThat(clients.isDead(8080, new InetSocketAddress(InetAddress.ofLiteral(address), 50_000)))
                .as(situation)
                .isEqualTo(isDead);
    }

    @Test
    void keepAliveEndsASilentConnectionAfterAMinute() throws IOException {
        try (SocketChannel socket = SocketChannel.open()) {
            DeadClients.probe(new NioSocketChannel(socket));

            int probingS = socket.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL)
                    * socket.getOption(ExtendedSocketOptions.TCP_KEEPCOUNT);
            assertThat(socket.socket().getKeepAlive()).isTrue();
            assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPIDLE) + probingS)
                    .isEqualTo(60);
        }
    }
}
