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

    @TempDir
    Path copies;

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
        return script("step " + firstStep + "; step echo second");
    }

    private Ended script(String steps) throws Exception {
        Map<String, String> folders =
                Map.of("TEST_TOOLS", checkout.resolve("tools").toString(), "TMPDIR", copies.toString());
        return Programs.run(checkout, folders, "bash", "-c", ". .ci/common; " + steps);
    }

    private Ended buildNative(String recipe) throws Exception {
        Files.createDirectories(checkout.resolve("target"));
        Files.writeString(checkout.resolve("Makefile"), "native-build:\n\t" + recipe + "\n");
        return script("step start_native_build LEVEL=b; step finish_native_build; step cat target/built");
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
    void stepsAfterTheNativeBuildRunInItsCopy() throws Exception {
        Ended ended = buildNative("@echo level $(LEVEL) > target/built");

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text()).contains("\nlevel b\n");
        assertThat(checkout.resolve("target/built")).doesNotExist();
    }

    @Test
    void aFailedNativeBuildFailsTheRun() throws Exception {
        Ended ended = buildNative("@echo no builder; false");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.text()).contains("no builder", "FAILED in: finish_native_build");
        assertThat(copies).as("keeps the logs").isNotEmptyDirectory();
    }

    @Test
    void aSkippedTestFailsTheRun() throws Exception {
        Ended ended = run("true", 1);

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("Tests were skipped", "FAILED in: true");
    }
}
