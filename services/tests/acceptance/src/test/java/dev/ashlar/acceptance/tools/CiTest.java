package dev.ashlar.acceptance.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Programs.Ended;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** The steps of {@code .ci/run} and {@code .ci/long}: a run is green only if every step has run all its tests. */
class CiTest {
    @TempDir
    Path checkout;

    @BeforeEach
    void copyScripts() throws Exception {
        Programs.copy(ROOT.resolve(".ci"), checkout.resolve(".ci"));
        Programs.copy(ROOT.resolve("bin"), checkout.resolve("bin"));
        Files.createDirectories(checkout.resolve("tools/cluster"));
    }

    private Ended run(String firstStep, int skipped) throws Exception {
        Path reports = Files.createDirectories(checkout.resolve("services/store/target/surefire-reports"));
        Files.writeString(
                reports.resolve("OneTest.txt"), "Tests run: 2, Failures: 0, Errors: 0, Skipped: " + skipped + "\n");
        return Programs.run(
                checkout,
                Map.of("TEST_TOOLS", checkout.resolve("tools").toString()),
                "bash",
                "-c",
                ". .ci/common; step " + firstStep + "; step echo second");
    }

    @Test
    void everyStepRuns() throws Exception {
        Ended ended = run("true", 0);

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text()).contains("\nsecond\n", "in all");
    }

    @Test
    void aFailedStepFailsTheRun() throws Exception {
        Ended ended = run("false", 0);

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("FAILED in: false").doesNotContain("second");
    }

    @Test
    void aSkippedTestFailsTheRun() throws Exception {
        Ended ended = run("true", 1);

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("Tests were skipped", "FAILED in: true");
    }
}
