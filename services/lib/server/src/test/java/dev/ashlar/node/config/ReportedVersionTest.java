package dev.ashlar.node.config;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ReportedVersionTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            1.2.0,                                             1.2.0
            store:1.10,                                        1.10
            registry.example:5000/ashlar/store:v2-rc1,         v2-rc1
            ashlar/store:1.2.0@sha256:0123456789abcdef0123,    1.2.0
            registry.example:5000/store@sha256:0123456789abcd, 0123456789ab
            registry.example:5000/ashlar/store,                ''
            """)
    void tagOfAnImageReference(String reference, String version) {
        assertThat(ReportedVersion.tag(reference)).isEqualTo(version);
    }
}
