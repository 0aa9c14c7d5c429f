package dev.ashlar.store.etcd.metrics;

import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.common.metrics.PrometheusText;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.api.RequestMetrics.Outcome;

import static org.assertj.core.api.Assertions.assertThat;

class CallRecorderTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @CsvSource({
        "PUT,          NO_LEADER,          3000, UNAVAILABLE",
        "PUT,          LEADER_UNREACHABLE, 3000, UNAVAILABLE",
        "PUT,          TIMEOUT,            7000, UNKNOWN",
        "PUT,          DEADLINE_EXCEEDED,  5000, UNKNOWN",
        "RANGE,        CANCELED,           5000, UNKNOWN",
        "RANGE,        CANCELED,              5, CANCELED",
        "RANGE,        UNREADABLE,            5, ERROR",
        "RANGE,        COMPACTED,             5, PRECONDITION",
        "PUT,          TOO_MANY_REQUESTS,     5, THROTTLED",
        "PUT,          NO_SPACE,              5, REFUSED",
        "PUT,          PERMISSION_DENIED,     5, REFUSED",
        "LEASE_REVOKE, LEASE_NOT_FOUND,       5, NOT_FOUND",
        "LEADER,       NO_ELECTED,            5, PRECONDITION",
        "LOCK,         DEADLINE_EXCEEDED, 60000, CANCELED",
        "WATCH,        CANCELED,          60000, CANCELED",
        "WATCH,        STOPPING,          60000, CANCELED",
        "WATCH,        NO_LEADER,         60000, UNAVAILABLE",
    })
    void onlyFaultsOfTheClusterAreFailures(Method method, EtcdError error, long ms, Outcome outcome) {
        assertThat(CallRecorder.outcome(method, Optional.of(error), ms * MS)).isEqualTo(outcome);
    }

    @ParameterizedTest
    @EnumSource(EtcdError.Code.class)
    void everyCodeHasTheNameThatEtcdsAlertsUse(EtcdError.Code code) {
        assertThat(GrpcStats.codeName(code.number()))
                .isEqualToIgnoringCase(code.name().replace("_", ""));
    }

    @Test
    void callsOfAKeyspaceAreWrittenAsEtcdWritesThem() {
        GrpcStats stats = new GrpcStats();
        stats.began(Method.WATCH);
        stats.began(Method.PUT);
        stats.began(Method.PUT);
        stats.ended(Method.PUT, Optional.empty(), 5 * MS);
        stats.ended(Method.PUT, Optional.of(EtcdError.NO_LEADER), 20_000 * MS);
        PrometheusText page = new PrometheusText();

        stats.writeTo(page);

        String put = "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"";
        assertThat(page.toString().lines())
                .contains(
                        "grpc_server_started_total{" + put + "} 2",
                        "grpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\","
                                + "grpc_type=\"bidi_stream\"} 1",
                        "grpc_server_handled_total{grpc_code=\"OK\"," + put + "} 1",
                        "grpc_server_handled_total{grpc_code=\"Unavailable\"," + put + "} 1",
                        "grpc_server_handling_seconds_bucket{" + put + ",le=\"0.005\"} 1",
                        "grpc_server_handling_seconds_bucket{" + put + ",le=\"10\"} 1",
                        "grpc_server_handling_seconds_bucket{" + put + ",le=\"+Inf\"} 2",
                        "grpc_server_handling_seconds_sum{" + put + "} 20.005")
                .noneMatch(line -> line.contains("grpc_method=\"Range\""));
    }
}
