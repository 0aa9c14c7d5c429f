package dev.ashlar.cli;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class HelpTest {
    @Test
    void everyCommandIsListedAndExplained() {
        String all = Ran.ashlar("help").out();

        for (Commands.Group group : Commands.GROUPS) {
            for (String word : group.words()) {
                Ran one = Ran.ashlar("help", word);
                assertThat(all).contains("\n  " + word + " ");
                assertThat(one.exit()).isZero();
                assertThat(one.out())
                        .contains("Usage: ashlar " + word)
                        .isEqualTo(Ran.ashlar(word, "--help").out());
                assertThat(one.out().lines()).allMatch(line -> line.length() <= 120);
            }
        }
        assertThat(Ran.ashlar("--help").out()).isEqualTo(all);
        assertThat(Ran.ashlar("version").out())
                .isEqualTo(Ran.ashlar("-V").out())
                .startsWith("ashlar ");
    }

    @ParameterizedTest
    @CsvSource({
        "rm, ashlar del KEY",
        "delete, ashlar del KEY",
        "list, ashlar ls",
        "set, ashlar put KEY",
        "gte, is `ashlar get` meant?",
        "statsu, is `ashlar status` meant?",
        "frobnicate, ashlar help"
    })
    void aWordThatIsNoCommandIsAnsweredInOneLine(String word, String answer) {
        Ran ran = Ran.ashlar(word);

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("no command '" + word + "'", answer).hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dle",
                "dl",
                "decommision",
                "finalise",
                "restor",
                "drian",
                "transfr",
                "recovr",
                "imprt",
                "undrian"
            })
    void nothingIsSuggestedThatDeletesOrMovesAnything(String word) {
        assertThat(Ran.ashlar(word).err())
                .doesNotContain(
                        "`ashlar del", "decommission", "finalize", "restore", "drain", "transfer", "recover", "import");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put a b c", "get", "get a --stael", "del app/ --prefx", "transfer 1"})
    void theMistakeStandsBelowTheUsage(String line) {
        Ran ran = Ran.ashlar(line.split(" ", -1));

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err().lines())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("Usage: ashlar " + line.split(" ", -1)[0]);
        assertThat(ran.err().lines()).last().asString().startsWith("ashlar: ");
    }
}
