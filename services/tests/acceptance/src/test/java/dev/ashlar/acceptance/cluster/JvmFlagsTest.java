package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.launch.JvmFlags;
import dev.ashlar.launch.Service;

import static org.assertj.core.api.Assertions.assertThat;

/** Images and {@code ashlar dev} use the same JVM flags. */
class JvmFlagsTest {
    private static final String ARGUMENTS = "quarkus.jib.jvm-additional-arguments=";
    /** Only images size the heap by the container; the others set a fixed size. */
    private static final String OF_IMAGES_ALONE = "-XX:MaxRAMPercentage";
    /** A JVM selects the serial collector by itself in a container with less than two cores or 2 GiB. */
    private static final String CHOSEN_BY_CONTAINERS = "-XX:+UseSerialGC";

    @ParameterizedTest
    @EnumSource(Service.class)
    void theFlagsOfAnImageAreThoseOfTheOtherWaysToStartIt(Service service) throws IOException {
        List<String> elsewhere = JvmFlags.of(service).stream()
                .filter(flag -> flag.startsWith("-XX:") && !flag.equals(CHOSEN_BY_CONTAINERS))
                .toList();

        assertThat(elsewhere).isNotEmpty();
        assertThat(flagsOfImage(service)).containsExactlyInAnyOrderElementsOf(elsewhere);
    }

    private static List<String> flagsOfImage(Service service) throws IOException {
        Path settings = LocalCluster.home()
                .resolve("services/" + service.word() + "/src/main/resources/META-INF/microprofile-config.properties");
        return Files.readAllLines(settings).stream()
                .filter(line -> line.startsWith(ARGUMENTS))
                .flatMap(line -> Stream.of(line.substring(ARGUMENTS.length()).split(",", -1)))
                .filter(flag -> flag.startsWith("-XX:") && !flag.startsWith(OF_IMAGES_ALONE))
                .toList();
    }
}
