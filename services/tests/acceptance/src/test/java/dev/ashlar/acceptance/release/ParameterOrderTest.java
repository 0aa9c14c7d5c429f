package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that are generated from the OpenAPI documents take parameters by position. If a parameter moved, a program in
 * Python would silently send its fence as another header.
 */
@Tag("release")
class ParameterOrderTest {
    @ParameterizedTest
    @ValueSource(strings = {"docs/openapi/store.yaml", "docs/openapi/coordinator.yaml"})
    void theParametersOfTheLastReleaseKeepTheirPositions(String file) throws IOException {
        Map<String, List<String>> released = parameters(Release.LAST.home().resolve(file));
        Map<String, List<String>> current = parameters(Path.of("../../..", file));

        assertThat(released).isNotEmpty().allSatisfy((call, names) -> assertThat(
                        current.get(call).stream().limit(names.size()))
                .as(call)
                .containsExactlyElementsOf(names));
    }

    /** The names of each call's parameters, in the generators' order: the required ones first. */
    private static Map<String, List<String>> parameters(Path file) throws IOException {
        JsonNode document = new YAMLMapper().readTree(file.toFile());
        Map<String, List<String>> calls = new TreeMap<>();
        for (JsonNode path : document.path("paths")) {
            path.valueStream().filter(call -> call.has("operationId")).forEach(call -> {
                List<String> names = Stream.of(path, call)
                        .flatMap(owner -> owner.path("parameters").valueStream())
                        .map(each -> each.has("$ref")
                                ? document.at(each.get("$ref").asText().substring(1))
                                : each)
                        .sorted((a, b) -> Boolean.compare(isRequired(b), isRequired(a)))
                        .map(each -> each.get("name").asText())
                        .toList();
                calls.put(call.get("operationId").asText(), names);
            });
        }
        return calls;
    }

    private static boolean isRequired(JsonNode parameter) {
        return parameter.path("required").asBoolean();
    }
}
