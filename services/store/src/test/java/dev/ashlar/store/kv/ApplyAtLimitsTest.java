package dev.ashlar.store.kv;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * S8 and S3: every kind of command over stored data at the limits fits the heap of {@code ashlar dev}, and writes the rows that
 * release 0.2.0 writes. {@link LogReplay} gives that release's checksums.
 */
@Tag("slow")
class ApplyAtLimitsTest {
    @ParameterizedTest
    @CsvSource({
        "MANY_KEYS, 2, 999df8a891fb6ad9",
        "LONG_KEYS, 2, a31627ad409bfcb0",
        "VERSIONS, 0, a418a3a880e22437",
        "TOMBSTONES, 0, 57b78394f989732d",
        "LEASES, 0, 9a6fdcd5d09f2b4a"
    })
    void everyKindOfCommandTakesBoundedMemory(DataAtLimits data, int refused, String checksum, @TempDir Path folder)
            throws Exception {
        Process leader = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeaderAtLimits.class.getName(),
                        data.name(),
                        folder.resolve("log").toString())
                .redirectErrorStream(true)
                .start();

        String output = new String(leader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(leader.waitFor()).as(output).isZero();
        assertThat(output.lines()).contains(refused + " refused, checksum " + checksum);
        assertThat(output.contains("start it once with a heap of"))
                .as(output)
                .isEqualTo(data == DataAtLimits.MANY_KEYS);
    }
}
