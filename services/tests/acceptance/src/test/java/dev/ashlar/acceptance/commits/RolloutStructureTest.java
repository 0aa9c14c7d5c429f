package dev.ashlar.acceptance.commits;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The division of {@code bin/rollout} into shared scripts and one file for each kind of installation. Bash has one scope
 * for all of them, so a second definition would silently replace the first.
 */
class RolloutStructureTest {
    private static final String PRODUCTION = "production.sh";
    private static final String ENVIRONMENTS = "environments.sh";

    private static final String SOURCED = "^\\. \"\\$bin/(.+)\"";
    private static final String ASSIGNED = "(?<=^| )[a-z_]+(?=\\+?=)";
    private static final String READ = "(?<=\\$|\\$\\{)[a-z_]+";

    private static final String ROLLOUT = read("rollout");

    /** The comment that lists what both kinds define. */
    private static final String CONTRACT =
            find("(?s)(# An installation is .*?)\nif ", ROLLOUT).getFirst();

    private static final List<String> LISTED_FUNCTIONS = find("^#   ([a-z_]+)", CONTRACT);
    private static final List<String> LISTED_VARIABLES = find("\\$([a-z_]+)", CONTRACT);

    /** The script itself, and what it sources whatever the kind. */
    private static final List<String> SHARED =
            Stream.concat(Stream.of("rollout"), find(SOURCED, ROLLOUT).stream()).toList();

    @Test
    void exactlyOneKindIsLoaded() {
        assertThat(SHARED).contains("versions.sh").doesNotContain(PRODUCTION, ENVIRONMENTS);
        assertThat(code("rollout"))
                .containsIgnoringWhitespaces("then . \"$bin/production.sh\" else . \"$bin/environments.sh\" fi");
        assertThat(allExcept("").flatMap(script -> find("(?:^|[;&|]) *(?:\\.|source) (\\S+)", code(script)).stream()))
                .as("the sourced files: all but bin/rollout itself")
                .hasSize(SHARED.size() - 1 + 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCTION, ENVIRONMENTS})
    void eachKindDefinesWhatIsListedAndRedefinesNothing(String kind) {
        assertThat(functions(kind)).containsAll(LISTED_FUNCTIONS);
        assertThat(globals(kind, ASSIGNED)).containsAll(LISTED_VARIABLES);
        assertThat(Stream.concat(SHARED.stream(), Stream.of(kind)).flatMap(script -> functions(script).stream()))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCTION, ENVIRONMENTS})
    void noOtherScriptDefinesOrCallsAnUnlistedFunctionOfAKind(String kind) {
        Set<String> own = new HashSet<>(functions(kind));
        own.removeAll(LISTED_FUNCTIONS);

        assertThat(allExcept(kind)).allSatisfy(script -> assertThat(
                        find("(?:^|[;&|({!]|\\b(?:if|then|else|do|until)) *([a-z_]+)(?=[ ;()]|$)", code(script)))
                .as(script)
                .doesNotContainAnyElementsOf(own));
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCTION, ENVIRONMENTS})
    void noOtherScriptSetsOrReadsAnUnlistedVariableOfAKind(String kind) {
        Set<String> own = globals(kind, ASSIGNED);
        own.removeAll(LISTED_VARIABLES);
        own.removeAll(globals("rollout", ASSIGNED));

        // The functions of manifests.sh have no local variables: they are POSIX shell, and run in subshells.
        assertThat(allExcept(kind).filter(script -> !script.equals("manifests.sh")))
                .allSatisfy(script -> assertThat(globals(script, ASSIGNED + "|" + READ))
                        .as(script)
                        .doesNotContainAnyElementsOf(own));
    }

    @Test
    void onlyTheEnvironmentsKnowTheirFolders() {
        assertThat(allExcept(ENVIRONMENTS)).allSatisfy(script -> assertThat(
                        find("\\b((gitops|clusters|overlays|environments|apps|parameters)/\\S*)", code(script)))
                .as(script)
                .isEmpty());
    }

    private static Stream<String> allExcept(String kind) {
        return Stream.concat(SHARED.stream(), Stream.of(PRODUCTION, ENVIRONMENTS))
                .filter(script -> !script.equals(kind));
    }

    private static List<String> functions(String script) {
        return find("^ *(\\w+)\\(\\) [{(]", code(script));
    }

    /** The variables that a script uses in this way, apart from the local ones of each function. */
    private static Set<String> globals(String script, String use) {
        Set<String> globals = new HashSet<>();
        for (String scope : find("^(\\w+\\(\\) \\{\n(?s:.*?)^}$|.+)", code(script))) {
            List<String> locals = find(" ([a-z_]+)(?=[= ]|$)", String.join("", find("^ *local( .*)", scope)));
            find("(" + use + ")", scope).stream()
                    .filter(name -> !locals.contains(name))
                    .forEach(globals::add);
        }
        return globals;
    }

    /** A script without its comments. The files that the production kind sources count as part of it. */
    private static String code(String script) {
        String code = read(script).replaceAll("(?m)(^| )#( .*)?$", "");
        return script.equals(PRODUCTION)
                ? Pattern.compile(SOURCED, Pattern.MULTILINE)
                        .matcher(code)
                        .replaceAll(line -> Matcher.quoteReplacement(code(line.group(1))))
                : code;
    }

    /** The first group of each match. */
    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String read(String script) {
        try {
            return Files.readString(Programs.ROOT.resolve("bin").resolve(script));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
