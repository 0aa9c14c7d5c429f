package dev.ashlar.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The cases of services/tests/import-lines.txt, which the dashboard's import passes too. */
class ImportLinesTest {
    static List<String> cases() throws IOException {
        return Files.readAllLines(Path.of("../../tests/import-lines.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aFileIsTakenOrRefused(String line) {
        String file = line.replaceFirst("^\\w+ *", "").replace(" / ", "\n");

        Ran ran = Ran.ashlar(Map.of(), file, "import", "-", "--check");

        assertThat(ran.exit() != 0).as(ran.err()).isEqualTo(line.startsWith("refused"));
    }
}
