package dev.ashlar.cli;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "5s, 5000",
        "0s, 0",
        "250ms, 250",
        "2m, 120000",
        "1h, 3600000",
        "1d, 86400000",
        "99999999999d, 8639999999913600000"
    })
    void aNumberWithItsUnitIsMilliseconds(String text, long ms) {
        assertThat(Durations.ms("--ttl", text)).isEqualTo(ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "-5s", "1.5s", "5 s", "5w", "1h30m", "999999999999d"})
    void whatIsNoTimeIsRefusedWithAnExample(String text) {
        assertThatThrownBy(() -> Durations.ms("--ttl", text))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("--ttl", "such as 30s", "'" + text + "'");
    }

    @Test
    void aTimeoutIsSecondsWithoutAUnitToo() {
        try (FakeStore store = new FakeStore().answers(200, "v")) {
            for (String time : new String[] {"5", "5s", "2m", "1500ms"}) {
                assertThat(Ran.ashlar("get", "a", "--timeout", time, "-e", store.url()))
                        .isEqualTo(new Ran(0, "v", ""));
            }
            for (String time : new String[] {"0", "999ms", "601", "11m", "soon"}) {
                assertThat(Ran.ashlar("get", "a", "--timeout", time, "-e", store.url())
                                .err())
                        .contains("--timeout", time);
            }
        }
    }
}
