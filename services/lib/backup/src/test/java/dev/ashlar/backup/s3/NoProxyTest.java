package dev.ashlar.backup.s3;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class NoProxyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                   | s3.corp.example  | false
            *                    | s3.corp.example  | true
            .corp.example        | s3.corp.example  | true
            .corp.example        | corp.example     | true
            a.test, CORP.example | s3.corp.example. | true
            corp.example,,       | s3corp.example   | false
            127.0.0.0/8          | localhost        | false
            127.0.0.0/9          | 127.127.0.1      | true
            127.0.0.0/9          | 127.128.0.1      | false
            127.0.0.1            | 127.0.0.1        | true
            0.0.1,,              | 127.0.0.1        | false
            127.0.0.1/33         | 127.0.0.1        | false
            127.0.0.1/x          | 127.0.0.1        | false
            ::1                  | [::1]            | true
            fd00::/8             | [fd12::1]        | true
            ::/0                 | 127.0.0.1        | false
            """)
    void matchesDomainsAddressesAndRanges(String list, String host, boolean isIncluded) {
        assertThat(new NoProxy(list).includes(host)).isEqualTo(isIncluded);
    }
}
