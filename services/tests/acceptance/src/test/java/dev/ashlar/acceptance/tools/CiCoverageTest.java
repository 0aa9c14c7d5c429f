package dev.ashlar.acceptance.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.commits.Programs;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** Every suite, JUnit tag and drill belongs to {@code .ci/run}, or to a part of {@code .ci/long} that can fail. */
class CiCoverageTest {
    private static String steps;
    private static String makefile;

    @BeforeAll
    static void readScripts() throws Exception {
        String all = Files.readString(ROOT.resolve(".ci/run")).replaceAll("(?m)^step ", "")
                + withParts(".ci/long --dry-run; .ci/long --dry-run $by_name");
        steps = all.replaceAll("(?m)^.* TESTS=.*$", ""); // such a step runs only some classes of its suite
        makefile = Files.readString(ROOT.resolve("bin/test.mk"));
    }

    @Test
    void everySuiteRuns() {
        List<String> covered = suitesThatRun();
        assertThat(steps).contains("\nmake test\nmake test SUITE=rest\n");
        covered.addAll(List.of("default", "all", "modules", "acceptance"));
        assertThat(tagsOf("faults")).containsAll(tagsOf("campaigns"));
        covered.add("campaigns");

        assertThat(words(makefile, "^TEST_SUITES := (.*)")).isNotEmpty().isSubsetOf(covered);
    }

    @Test
    void theSuiteRestHasEveryTestThatRunsWithFewSeedsByDefault() throws Exception {
        assertThat(words(makefile, "MODULE_TAGS=(.*)")).containsExactly("slow", "seeded");
        Pattern readsSeeds = Pattern.compile("sim\\.(histories|seeds)\"|OverlappingFaultsHistory");
        List<Path> seeded = new ArrayList<>();
        for (String module : List.of("lib/raft", "coordinator")) {
            for (Path source : files("services/" + module + "/src/test", "Test.java")) {
                if (readsSeeds.matcher(Files.readString(source)).find()) {
                    seeded.add(source);
                }
            }
        }

        assertThat(seeded)
                .isNotEmpty()
                .allSatisfy(source -> assertThat(source).content().containsAnyOf("@Tag(\"slow\")", "@Tag(\"seeded\")"));
    }

    @Test
    void everyTagRuns() throws Exception {
        List<String> tags = new ArrayList<>();
        for (Path source : files("services/tests/acceptance/src", ".java")) {
            tags.addAll(words(Files.readString(source), "^ *@Tag\\((.*?)\\)"));
        }

        assertThat(tags)
                .isNotEmpty()
                .isSubsetOf(suitesThatRun().stream()
                        .flatMap(suite -> tagsOf(suite).stream())
                        .toList());
    }

    @Test
    void everyDrillRuns() throws Exception {
        List<String> drills = files("services/tests/e2e/drills", ".sh").stream()
                .map(file -> file.getFileName().toString().replace(".sh", ""))
                .toList();

        List<String> played = drillsOfParts();
        played.addAll(words(steps, "^make demo .* DRILLS=(.*)"));

        assertThat(played).as("the drills of .ci/parts and .ci/run").hasSameElementsAs(drills);
    }

    @Test
    void noDrillRunsInTwoParts() throws Exception {
        List<String> drills = drillsOfParts();
        drills.removeAll(List.of("first-sync")); // every part deploys

        assertThat(drills).doesNotHaveDuplicates();
    }

    @Test
    void everyClassThatAStepNamesExists() throws Exception {
        List<String> named =
                words(makefile + Files.readString(ROOT.resolve(".ci/parts")), "\\bTESTS ?= ?([A-Z][\\w,]+)");
        List<String> classes = Programs.ok(
                        ROOT, "find", "services", "-name", "target", "-prune", "-o", "-name", "*.java", "-print")
                .lines()
                .map(file -> Path.of(file).getFileName().toString().replace(".java", ""))
                .toList();

        assertThat(named).contains("LastReleaseHistories", "TlsTest").allMatch(classes::contains);
    }

    @Test
    void aReleaseNeedsTheGateAndBothKindsOfImages() throws Exception {
        assertThat(Programs.ok(ROOT, ".ci/long", "--dry-run"))
                .contains("\n.ci/run\n", "\nmake e2e NATIVE=1 ", "\nmake e2e NATIVE= IMAGES=build ");
    }

    /** A key would not notice the changes of a folder that has moved. */
    @Test
    void everyFolderOfAKeyExists() throws Exception {
        String folders = withParts("for part in $(.ci/long --list | cut -d ' ' -f 1); do folders_of $part; done");

        assertThat(folders.split("\\s+"))
                .contains("services/lib/raft")
                .allSatisfy(folder -> assertThat(ROOT.resolve(folder)).exists());
    }

    @Test
    void theWeeklyWorkflowRunsPartsThatNoReleaseRuns() throws Exception {
        assertThat(words(Files.readString(ROOT.resolve(".github/workflows/weekly.yml")), "^ *part: (.*)"))
                .isNotEmpty()
                .isSubsetOf(withParts("echo $by_name").split("\\s+"));
    }

    private static String withParts(String commands) throws Exception {
        return Programs.ok(ROOT, "bash", "-ec", ". .ci/parts; " + commands);
    }

    private static List<String> drillsOfParts() throws Exception {
        assertThat(steps).as("all acts of the demo").contains("\nmake demo NATIVE=1 ON=test\n");
        List<String> drills = words(steps, "^make e2e .* DRILLS=(.*)");
        drills.addAll(words(Files.readString(ROOT.resolve("services/tests/e2e/demo")), "^plots=(.*)"));
        return drills;
    }

    private static List<String> suitesThatRun() {
        return words(steps, "^make test SUITE=(\\S+)");
    }

    private static List<String> tagsOf(String suite) {
        return words(makefile, "^test-" + suite + ":.*\\n(?:\\t.*\\n)*?\\t.*call tagged,([^,$\\n]*)");
    }

    /** The words in the first group of every match. */
    private static List<String> words(String text, String regex) {
        return new ArrayList<>(Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .flatMap(match -> Pattern.compile("[^\\w-]+").splitAsStream(match.group(1)))
                .filter(word -> !word.isEmpty())
                .toList());
    }

    private static List<Path> files(String folder, String suffix) throws Exception {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
