package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ManagementPortTest {
    @Test
    void thePageHasEachMetricWithItsTypeAndLabels() {
        ArchiverState state = new ArchiverState();
        state.addGap(7_500);
        Notes polling = new Notes(_ -> {}, "polling");
        polling.failed(new IOException("refused"));

        String page = ManagementPort.metrics(state, List.of(polling, new Notes(_ -> {}, "shipping")));

        assertThat(page.replaceAll("# HELP .*\n", "")).isEqualTo("""
                # TYPE ashlar_archive_start_timestamp_seconds gauge
                ashlar_archive_start_timestamp_seconds 0
                # TYPE ashlar_archive_end_timestamp_seconds gauge
                ashlar_archive_end_timestamp_seconds 0
                # TYPE ashlar_archive_gaps gauge
                ashlar_archive_gaps 0
                # TYPE ashlar_archive_base_timestamp_seconds gauge
                ashlar_archive_base_timestamp_seconds 0
                # TYPE ashlar_archive_uploaded_bytes_total counter
                ashlar_archive_uploaded_bytes_total 0
                # TYPE ashlar_archive_failures_total counter
                ashlar_archive_failures_total{task="polling"} 1
                ashlar_archive_failures_total{task="shipping"} 0
                # TYPE ashlar_archive_gap_seconds_total counter
                ashlar_archive_gap_seconds_total 7
                # TYPE ashlar_archive_warning gauge
                ashlar_archive_warning{reason="base_failing"} 0
                ashlar_archive_warning{reason="base_missing"} 0
                ashlar_archive_warning{reason="expiry_failing"} 0
                ashlar_archive_warning{reason="clock_skew"} 0
                """);
    }

    @Test
    void aPortInUseIsNamedWithItsVariable() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) taken.getLocalSocketAddress();

            assertThatThrownBy(() -> new ManagementPort(address, new ArchiverState(), List.of()))
                    .hasMessageContainingAll(":" + taken.getLocalPort(), "ASHLAR_MANAGEMENT_PORT");
        }
    }
}
