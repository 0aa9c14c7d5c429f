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
        Files.createDirectories(checkout.resolve("services"));
        Files.writeString(checkout.resolve(".ci/parts"), """
                install_tools() { :; }
                folders_of() { :; }
                part_bad() { # fails in the middle of a step
                  step broken
                  step echo unreachable
                }
                part_good() { # passes
                  step echo reached
                }
                broken() { false; echo unreachable; }
                """);
    }

    private Ended run(String firstStep) throws Exception {
        return script("""
                . .ci/common
                skip() {
                  mkdir -p services/store/target/surefire-reports
                  echo "Tests run: 2, Failures: 0, Errors: 0, Skipped: $1, Time elapsed: 1.5 s -- in OneTest" \
                    > services/store/target/surefire-reports/OneTest.txt
                }
                begin run; step %s; step echo second
                """.formatted(firstStep));
    }

    private Ended script(String text) throws Exception {
        return Programs.run(checkout, Map.of(), "bash", "-c", text);
    }

    @Test
    void everyStepRuns() throws Exception {
        Ended ended = run("skip 0");

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text()).contains("\nsecond\n", "in all");
        assertThat(checkout.resolve("target/ci/run/classes.txt")).content().containsOnlyOnce("1.5  OneTest");
    }

    @Test
    void aFailedStepFailsTheRun() throws Exception {
        Ended ended = run("false");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("FAILED in: false").doesNotContain("second");
    }

    @Test
    void theOtherPartsRunAfterAFailure() throws Exception {
        Ended ended = script(".ci/long");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).containsPattern("bad +FAILED.*\\ngood +passed").doesNotContain("unreachable");
    }

    @Test
    void aPartRunsAlone() throws Exception {
        Ended ended = script(".ci/long good");

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text()).contains("\nreached\n").doesNotContain("bad");
    }

    @Test
    void anUnknownPartRunsNothing() throws Exception {
        Ended ended = script(".ci/long good god");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.text()).contains("no part 'god'").doesNotContain("reached");
    }

    @Test
    void aDrillThatCannotRunFailsOnlyUnderCi() throws Exception {
        Files.copy(ROOT.resolve("services/tests/e2e/lib/report.sh"), checkout.resolve("report.sh"));
        String drill = ". ./report.sh; work=. drill=helm; not_run 'no Helm'";

        assertThat(script("unset CI; " + drill).code()).isZero();
        assertThat(script(". .ci/common; " + drill)).isEqualTo(new Ended(1, "e2e: the drill helm cannot run: no Helm"));
    }

    @Test
    void aCloneRunsWhatItCanAndListsTheRest() throws Exception {
        Ended ended = script(inAClone(".ci/run"));

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text())
                .contains("ran test SUITE=rest", "ran test SUITE=faults")
                .doesNotContain("ran demo");
        assertThat(ended.text().lines().toList().getLast()).contains("make demo", "needs the test cluster");
    }

    @Test
    void aCloneReportsAPartWithASkipAsIncomplete() throws Exception {
        Ended ended = script(inAClone(".ci/long k8s-faults jvm"));

        assertThat(ended.code()).as(ended.text()).isZero();
        assertThat(ended.text()).containsPattern("k8s-faults +incomplete.*\\njvm +passed.*\\n\\nSkipped");
    }

    @Test
    void aCloneListsSkippedTestsAndStillFailsOnAFailure() throws Exception {
        Ended ended = run("allow_skips; step skip 1; step false");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).containsSubsequence("FAILED in: false", "Skipped", "1 of the tests in OneTest");
    }

    @Test
    void toolsThatAreNamedMustExist() throws Exception {
        Ended ended = script(inAClone("TEST_TOOLS=nowhere .ci/run"));

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.text()).contains("no test tools in nowhere").doesNotContain("ran test");
    }

    @Test
    void aCiSystemMustHaveTheTools() throws Exception {
        assertThat(script(inAClone("CI=true .ci/run")).code()).isEqualTo(2);
    }

    /** The real scripts with a GraalVM but no outside tools. Nothing is installed, and make only prints its goals. */
    private static String inAClone(String command) {
        return """
                mkdir clone && mv .ci bin services clone && cd clone && cp '%s/.ci/parts' .ci
                echo 'install_programs() { :; }; make() { echo "ran $*"; }' >> .ci/common
                unset TEST_TOOLS CI; GRAALVM_HOME=graalvm %s
                """.formatted(ROOT, command);
    }

    @Test
    void everyNamedClassMustHaveRun() throws Exception {
        String ran = "bin/test-summary --ran '%s' services";
        assertThat(script(ran.formatted("**/*Test")).code()).isEqualTo(1);
        Path reports = Files.createDirectories(checkout.resolve("services/store/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-dev.OneTest.xml"), """
                <testcase name="a" classname="dev.OneTest" time="1"/>
                <testcase name="a" classname="dev.OuterTest$Inner" time="1"/>
                """);

        assertThat(script(ran.formatted("OneTest#a+b,dev/OuterTest,dev/**/*Test,!OtherTest")))
                .isEqualTo(new Ended(0, ""));
        assertThat(script(ran.formatted("OneTest,RenamedTest")).text()).startsWith("No test of RenamedTest has run");
        assertThat(script(ran.formatted("Test")).code()).isEqualTo(1);
    }

    @Test
    void theQualityGatesAreLeftOutOnlyForSourcesThatHavePassedThem() throws Exception {
        Files.copy(ROOT.resolve("Makefile"), checkout.resolve("Makefile"));
        Files.writeString(checkout.resolve("pom.xml"), "");
        Files.createDirectories(checkout.resolve("target"));
        String make = "env -i \"PATH=$PATH\" make -n MVN=mvn "; // without the variables of the calling suite
        String withGates = "mvn -T2 +verify";

        assertThat(script(make + "test").text()).contains("mvn -T3 -Dquick verify");
        assertThat(script(make + "test GATES=1").text()).containsPattern(withGates);
        assertThat(script(make + "test-modules GATES=1").text()).containsPattern(withGates);

        script("touch target/gates.stamp");
        assertThat(script(make + "test-modules GATES=1").text()).doesNotContain("verify", "-delete");
        assertThat(script(make + "test-modules").text()).containsPattern(withGates);

        script("touch -t 200001010000 target/gates.stamp");
        assertThat(script(make + "test-modules GATES=1").text()).containsPattern(withGates);
    }

    @Test
    void aSkippedTestFailsTheRun() throws Exception {
        Ended ended = run("skip 1");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("Tests were skipped", "FAILED in: skip 1");
    }
}
