package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ManagementPortTest {
    @Test
    void aPortInUseIsNamedWithItsVariable() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) taken.getLocalSocketAddress();

            assertThatThrownBy(() -> new ManagementPort(address, new ArchiverState(), List.of()))
                    .hasMessageContainingAll(":" + taken.getLocalPort(), "ASHLAR_MANAGEMENT_PORT");
        }
    }
}
