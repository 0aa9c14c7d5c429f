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

/** Every suite, JUnit tag and drill belongs to {@code .ci/run}, or to a part that a release must pass. */
class CiCoverageTest {
    private static String steps;
    private static String makefile;

    @BeforeAll
    static void readScripts() throws Exception {
        String all = Files.readString(ROOT.resolve(".ci/run")).replaceAll("(?m)^step ", "")
                + Programs.ok(ROOT, ".ci/long", "--dry-run");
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

        assertThat(drillsOfParts()).as("the drills of .ci/parts").hasSameElementsAs(drills);
    }

    @Test
    void noDrillRunsInTwoParts() throws Exception {
        List<String> drills = drillsOfParts();
        drills.removeAll(List.of("first-sync", "upgrade")); // every part deploys, and upgrade has several releases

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
