package dev.ashlar.acceptance.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code make images} splits REGISTRY into the registry and the group of the image builder, which accepts no path in
 * the registry.
 */
class ImageNamesTest {

    @ParameterizedTest
    @CsvSource({
        "registry.example, registry.example, ashlar",
        "registry.example/you, registry.example, you/ashlar",
        "registry.example/you/, registry.example, you/ashlar",
        "registry.example/you/and/me, registry.example, you/and/me/ashlar",
        "localhost:5000, localhost:5000, ashlar",
        "localhost:5000/you, localhost:5000, you/ashlar",
    })
    void registryIsSplitIntoHostAndGroup(String registry, String host, String group) throws Exception {
        assertThat(dryRun(registry).split("\\s+"))
                .contains("-Dquarkus.container-image.registry=" + host, "-Dquarkus.container-image.group=" + group);
    }

    /** Docker Hub accepts a single name after that of the user. */
    @Test
    void prefixWithoutASlashBelongsToTheName() throws Exception {
        assertThat(dryRun("docker.io/you", "IMAGE_PREFIX=ashlar-"))
                .contains(
                        "-Dquarkus.container-image.group=you ",
                        "-Dquarkus.container-image.name='ashlar-${quarkus.application.name}'");
    }

    @Test
    void schemeIsRefused() throws Exception {
        assertThat(dryRun("http://localhost:5000")).contains("without a scheme", "PLAIN_HTTP=true");
    }

    private static String dryRun(String registry, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("make", "-n", "images", "REGISTRY=" + registry));
        command.addAll(List.of(arguments));
        ProcessBuilder make = new ProcessBuilder(command)
                .directory(ManifestDriftTest.repositoryRoot().toFile())
                .redirectErrorStream(true);
        // Remove the flags of make in case the tests themselves are run by make.
        make.environment().keySet().removeIf(name -> name.startsWith("MAKE") || name.equals("MFLAGS"));
        make.environment().remove("NATIVE");
        Process process = make.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return text;
    }
}
