package dev.ashlar.common.syntax;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ParserTest {
    private static final Syntax COMMON = new Syntax("", "")
            .option("-e, --endpoint", "URL", "")
            .option("-o, --output", "FORMAT", "")
            .flag("-h, --help", "")
            .flag("-V, --version", "");

    private final Syntax syntax = new Syntax("put", "")
            .argument("KEY", "")
            .optional("VALUE", "")
            .rest("MORE", "")
            .flag("-f, --force", "")
            .option("-t, --ttl", "TIME", "")
            .otherwise("1s")
            .list("--if", "TERM", "");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-e URL k v --ttl 5s -f",
                "k -eURL v -ft5s",
                "k v --endpoint=URL --ttl=5s --force",
                "--force=true -e=URL -t=5s -- k v",
                "--force=TRUE -e URL -t 5s k v",
                "-f=True -e URL -t 5s k v",
                "-ft 5s k --endpoint URL -- v"
            })
    void optionsStandAnywhereAndInEveryUsualForm(String line) {
        Parser.Parsed parsed = parse(line);

        assertThat(parsed.common().text("--endpoint")).isEqualTo("URL");
        assertThat(parsed.given().text("KEY")).isEqualTo("k");
        assertThat(parsed.given().text("VALUE")).isEqualTo("v");
        assertThat(parsed.given().text("--ttl")).isEqualTo("5s");
        assertThat(parsed.given().has("--force")).isTrue();
    }

    @Test
    void dashesThatAreNoOptions() {
        assertThat(parse("k -5").given().text("VALUE")).isEqualTo("-5");
        assertThat(parse("k -").given().text("VALUE")).isEqualTo("-");
        assertThat(parse("-- -x --ttl").given().texts("VALUE")).containsExactly("--ttl");
        assertThat(parse("k v -- a -b").given().texts("MORE")).containsExactly("a", "-b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-----BEGIN CERTIFICATE-----\nMII=\n", "---\na: 1\n", "- a\n- b"})
    void aValueThatBeginsWithDashesAsNoOptionDoesIsOne(String value) {
        assertThat(Parser.parse(COMMON, syntax, List.of("k", value)).given().text("VALUE"))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1e3", "-0x1F", "-1.5E-7", "-.5", "-017", "-2f", "-0x1p3", "-Infinity", "-NaN"})
    void aNegativeNumberOfAnyNotationIsAValue(String number) {
        assertThat(parse("k " + number).given().text("VALUE")).isEqualTo(number);
    }

    @Test
    void aCommonOptionBehindTheCommandWinsOverOneInFront() {
        Given common = Parser.parse(COMMON, syntax, List.of("-e", "A", "-o", "json"), List.of("k", "-e", "B"))
                .common();

        assertThat(common.text("--endpoint")).isEqualTo("B");
        assertThat(common.text("--output")).isEqualTo("json");
        assertThatThrownBy(() -> parse("k -e A -e B")).hasMessage("--endpoint is given twice");
    }

    @Test
    void listsKeepAllAndDefaultsStandForWhatIsMissing() {
        Given given = parse("k --if a=1 --if=b=2").given();

        assertThat(given.texts("--if")).containsExactly("a=1", "b=2");
        assertThat(given.text("--ttl")).isEqualTo("1s");
        assertThat(given.has("--ttl")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "k --tll 5s",
                "k --ttl",
                "k --ttl --force",
                "k --ttl 1s --ttl 2s",
                "-x",
                "k --force=yes",
                "k -fx",
                "k --force=",
                "k -hunter2",
                "k --ttl -- 5s",
                "k -ft= 5s",
                "k --forc",
                "--help=false"
            })
    void aMistakeIsRefused(String line) {
        assertThatThrownBy(() -> parse(line)).isInstanceOf(UsageException.class);
    }

    @Test
    void aMistakeSaysWhatIsMeant() {
        assertThatThrownBy(() -> parse("k --tll 5s")).hasMessageContaining("is --ttl meant?");
        assertThatThrownBy(() -> parse("k -ttl=5s")).hasMessageContaining("is --ttl meant?");
        assertThatThrownBy(() -> parse("k -endpoint=URL")).hasMessageContaining("is --endpoint meant?");
        assertThatThrownBy(() -> parse("-x")).hasMessageContaining("ashlar put -- -x");
    }

    @Test
    void anOptionOfAnotherProgramIsAnsweredWithWhatToDoHere() {
        syntax.habit("recurse", "use ls");

        assertThatThrownBy(() -> parse("k --recurse")).hasMessage("there is no option --recurse; use ls");
        assertThatThrownBy(() -> parse("k -recurse=true")).hasMessage("there is no option -recurse; use ls");
    }

    @Test
    void wordsOfAnotherProgramAreKept() {
        Syntax other = new Syntax("bench", "").passesOn();

        Parser.Parsed parsed = Parser.parse(COMMON, other, List.of("-c", "1,64", "-e", "URL", "--any", "--clients=3"));

        assertThat(parsed.given().others()).containsExactly("-c", "1,64", "--any", "--clients=3");
        assertThat(parsed.common().text("--endpoint")).isEqualTo("URL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@pom.xml", "@@a", "${sys:user.home}", "\"a b\"", "a,b", "_NULL_", "true", " ", ""})
    void textArrivesUnchanged(String text) {
        List<String> line = List.of("-f", text, text, text, "--ttl", text, "--if=" + text);

        Given given = Parser.parse(COMMON, syntax, line).given();

        assertThat(List.of("KEY", "VALUE", "MORE", "--ttl", "--if"))
                .allSatisfy(name -> assertThat(given.texts(name)).containsExactly(text));
    }

    @Test
    void picoclisSystemPropertiesNeitherChangeNorPrintValues() {
        System.setProperty("picocli.trimQuotes", "true");
        System.setProperty("picocli.trace", "DEBUG");
        try {
            assertThat(parse("k \"v\"").given().text("VALUE")).isEqualTo("\"v\"");
            assertThat(CommandLine.tracer().isOff()).isTrue();
        } finally {
            System.clearProperty("picocli.trimQuotes");
            System.clearProperty("picocli.trace");
        }
    }

    @ParameterizedTest
    @CsvSource({"--if -error, -error", "--if -Dx=y, -Dx=y", "--if=--force, --force", "--if=--, --"})
    void theValueOfAnOptionMayBeginWithADash(String option, String value) {
        assertThat(parse("k " + option).given().texts("--if")).containsExactly(value);
    }

    @Test
    void onlyTheFirstDoubleDashEndsTheOptions() {
        assertThat(parse("k v -- git log -- -e").given().texts("MORE")).containsExactly("git", "log", "--", "-e");
    }

    @Test
    void aFlagMayBeRepeatedAndTheLastOneCounts() {
        assertThat(parse("k -f -f").given().has("--force")).isTrue();
        assertThat(parse("k -f --force=false").given().has("--force")).isFalse();
    }

    @Test
    void anOptionOfTheCommandHidesACommonOne() {
        syntax.list("-o, --output", "FILE", "");

        Parser.Parsed parsed = parse("k -o a -o b");

        assertThat(parsed.given().texts("--output")).containsExactly("a", "b");
        assertThat(parsed.common().has("--output")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"k --usr=root:secret", "k --usr root:secret", "k -t a -t secret", "k --force=secret"})
    void aMessageLeavesOutTheValueOfAnOption(String line) {
        assertThatThrownBy(() -> parse(line)).isInstanceOf(UsageException.class).hasMessageNotContaining("secret");
    }

    @Test
    void anotherProgramsOptionIsNotReadAsAShortOptionWithItsValue() {
        syntax.habit("tags", "there are no tags");

        assertThatThrownBy(() -> parse("k -tags")).hasMessage("there is no option -tags; there are no tags");
    }

    private Parser.Parsed parse(String line) {
        return Parser.parse(COMMON, syntax, line.isEmpty() ? List.of() : List.of(line.split(" ", -1)));
    }
}
