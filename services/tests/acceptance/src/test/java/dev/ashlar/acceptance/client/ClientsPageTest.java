package dev.ashlar.acceptance.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.commits.Programs;

import static org.assertj.core.api.Assertions.assertThat;

/** docs/clients.md shows the code of the examples that the suite {@code example} runs. */
class ClientsPageTest {
    private static final Path PAGE = Programs.ROOT.resolve("docs/clients.md");
    private static final Path QUARKUS = ExampleCopy.EXAMPLE.resolve("src/main");

    @Test
    void thePageShowsTheQuarkusExample() throws IOException {
        String source = Files.readString(QUARKUS.resolve("java/shop/Report.java"));

        assertThat(PAGE)
                .content()
                .contains(source.substring(source.indexOf("@Singleton")))
                .contains(Files.readString(QUARKUS.resolve("resources/application.properties")));
    }

    @Test
    void thePageShowsTheSessionOfTheGoExample() throws IOException {
        String source = Files.readString(Programs.ROOT.resolve("docs/examples/go/main.go"));

        assertThat(PAGE)
                .content()
                .contains(source.substring(source.indexOf("// serve "), source.indexOf("\n// follow ")));
    }

    @Test
    void theQuarkusExampleHasAtMost40LinesWithoutImports() throws IOException {
        long lines = 0;
        try (Stream<Path> files = Files.walk(QUARKUS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                List<String> all = Files.readAllLines(file);
                lines +=
                        all.stream().filter(line -> !line.startsWith("import ")).count();
            }
        }

        assertThat(lines).isBetween(1L, 40L);
    }
}
