package dev.ashlar.coordinator.rollout.verdict;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The verdict of bin/canary.awk on the cases of services/tests/canary-verdicts.txt. */
@ParameterizedClass
@ValueSource(strings = {"awk", "original-awk", "mawk"})
@Tag("slow")
class CanaryVerdictTest {
    @TempDir
    Path directory;

    @Parameter
    String awk;

    @BeforeEach
    void installed() throws Exception {
        if (new ProcessBuilder("sh", "-c", "command -v \"$0\"", awk).start().waitFor() != 0) {
            System.err.println("SKIPPED: no " + awk + " on the PATH");
            Assumptions.abort("no " + awk);
        }
    }

    @TestFactory
    Stream<DynamicTest> table() throws IOException {
        return CanaryObservations.cases()
                .map(row -> DynamicTest.dynamicTest(row[0], () -> {
                    String verdict = judge(Integer.parseInt(row[1]), row[2]).getFirst();
                    assertThat(verdict).as(row[0]).startsWith(row[3]);
                }));
    }

    @Test
    void aCanaryWithoutTrafficGetsAWarning() throws Exception {
        assertThat(judge(60, "canary put.ok=0").getFirst())
                .contains("Warning: the updated pods got 0 requests and the others 1200");
        assertThat(judge(60, "all put.ok=0").getFirst()).doesNotContain("Warning");
    }

    @Test
    void thresholdsAreDecimalNumbers() throws Exception {
        assertThat(judge(60, "set MIN_REQUESTS=0700").getFirst()).contains("under 700 requests");
    }

    @Test
    void figuresAreThoseOfTheSoakAlone() throws Exception {
        assertThat(judge(60, "canary put.refused=5; others restarts=4"))
                .containsExactly(
                        "promote no regression in 60 s",
                        "pods    ready restarts   lag requests  failed refused      p90",
                        "updated   1/1        0   0 s      630    0.0%    4.8%     9 ms",
                        "other     2/2        0   0 s     1200    0.0%    0.0%     9 ms");
    }

    @Test
    void figuresHaveEveryRestartOfAnUpdatedPod() throws Exception {
        assertThat(judge(0, "canary restarts=7").get(2)).startsWith("updated   1/1        7");
    }

    private List<String> judge(int until, String clauses) throws Exception {
        CanaryObservations observations = new CanaryObservations(clauses);
        Path file = Files.writeString(directory.resolve("observations"), observations.samples(until));
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C"));
        observations.thresholds().forEach((name, value) -> command.add("CANARY_" + name + "=" + value));
        command.addAll(List.of(awk, "-v", "soak=60", "-v", "limit=200", "-f", "../../bin/canary.awk", file.toString()));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor()).isZero();
        return Files.readAllLines(output);
    }
}
