package dev.ashlar.access.tls;

import java.time.Duration;
import java.time.Instant;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ValidityTest {
    private static final Instant END = Instant.parse("2028-01-06T00:00:00Z");

    @ParameterizedTest(name = "{1} left of {0}")
    @CsvSource({
        "P365D, P31D,  none",
        "P365D, P30D,  certificate_expiring: .* expires at 2028-01-06.*Renew.*",
        "P365D, P8D,   certificate_expiring: .*",
        "P365D, P7D,   certificate_critical: .* expires at .*",
        "P365D, -PT1S, certificate_critical: .* expired at .*",
        // cert-manager renews when a third is left.
        "P90D,  P29D,  none",
        "P90D,  P22D,  certificate_expiring: .*",
        "P90D,  P7D,   certificate_critical: .*",
        "PT1H,  PT16M, none",
        "PT1H,  PT15M, certificate_expiring: .*",
        "PT1H,  PT5M,  certificate_critical: .*",
    })
    void warnsNearTheEnd(Duration lifetime, Duration left, String expected) {
        Validity validity = new Validity(END.minus(lifetime), END);

        assertThat(validity.warning("tls.crt", END.minus(left)).orElse("none")).matches(expected);
    }
}
