package dev.ashlar.store.etcd.local;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.etcd.proto.KeyspaceCreation;

import static org.assertj.core.api.Assertions.assertThat;

class RequestedLimitsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # format | setting | quota | retention | gets quota | gets retention
            5        | false   | -1    | ''        | 134217728  | 1h
            5        | false   | 0     | ''        | 0          | 1h
            5        | false   | -1    | 0         | 134217728  | 0
            5        | false   | 7     | none      | 7          | ''
            5        | true    | -1    | ''        | 134217728  | ''
            5        | true    | -1    | 5m        | 134217728  | 5m
            4        | false   | -1    | ''        | 0          | ''
            4        | false   | 7     | none      | 7          | ''
            """)
    void aNewKeyspaceGetsTheDefaultsThatItsRequestLeavesOut(
            int format, boolean hasSetting, long quota, String retention, long quotaAfter, String retentionAfter) {
        KeyspaceCreation request = KeyspaceCreation.newBuilder()
                .setQuotaBytes(quota)
                .setRetention(retention)
                .build();

        KeyspaceCreation completed =
                RequestedLimits.completed(request, RequestedLimits.ofNewKeyspace(format, hasSetting));

        assertThat(completed.getQuotaBytes()).isEqualTo(quotaAfter);
        assertThat(completed.getRetention()).isEqualTo(retentionAfter);
    }
}
