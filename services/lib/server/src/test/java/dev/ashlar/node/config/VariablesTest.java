package dev.ashlar.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class VariablesTest {
    @ParameterizedTest
    @CsvSource({
        "ASHLAR_ACCESS_LOG, ture, it must be true or false",
        "ASHLAR_AWAIT_RESTORE, yes, it must be true or false",
        "ASHLAR_READY_LATCH_TIMEOUT_MS, 300000, is not a setting",
        "ASHLAR_AUDIT_CHANGE, *, is not a setting",
        "ASHLAR_ETDC_PORT, 2379, is not a setting"
    })
    void aTypingErrorIsRefused(String name, String value, String message) {
        assertThat(Variables.problems(Map.of(name, value)))
                .singleElement()
                .asString()
                .contains(name, message);
    }

    @ParameterizedTest
    @CsvSource({
        "ASHLAR_ACCESS_LOG, True",
        "ASHLAR_NAMESPACE, ashlar",
        "ASHLAR_SERVICE_HOST, 10.0.0.1",
        "ASHLAR_STORE_SERVICE_PORT_HTTP, 8080",
        "ASHLAR_PORT, tcp://10.0.0.1:8080",
        "ASHLAR_STORE_PORT_8080_TCP_ADDR, 10.0.0.1",
        "ASHLAR_LAST_RELEASE, /tmp/release",
        "QUARKUS_ASHLAR_ENDPOINTS, http://store:8080"
    })
    void theVariablesOfKubernetesAndOfOtherProgramsPass(String name, String value) {
        assertThat(Variables.problems(Map.of(name, value))).isEmpty();
    }

    @Test
    void everyVariableOfTheManualIsKnownAndEveryFlagIsStrict() throws IOException {
        String page = Files.readString(Path.of("../../../docs/settings.md"));

        assertThat(Pattern.compile("\\b(ASHLAR_\\w+[A-Z0-9])\\b(` \\(default `(true|false)`)?")
                        .matcher(page)
                        .results())
                .hasSizeGreaterThan(80)
                .allSatisfy(variable -> {
                    String name = variable.group(1);
                    assertThat(Variables.problems(Map.of(name, "true")))
                            .as("add it to Variables")
                            .isEmpty();
                    if (variable.group(2) != null) {
                        assertThat(Variables.problems(Map.of(name, "yes")))
                                .as("add %s to FLAGS", name)
                                .isNotEmpty();
                    }
                });
    }
}
