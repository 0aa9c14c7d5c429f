package dev.ashlar.backup.archiver;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import java.util.List;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
class ManagementPortTest {
@Test
void aPortInUseIsNamedWithItsVariable() throws IOException {
try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
InetSocketAddress address = (InetSocketAddress) taken.getLocalSocketAddress();

assertThatThrownBy(() -> new ManagementPort(address, new ArchiverState(), List.of())).hasMessageContainingAll(":" + taken.getLocalPort(), "ASHLAR_MANAGEMENT_PORT");
}}}
