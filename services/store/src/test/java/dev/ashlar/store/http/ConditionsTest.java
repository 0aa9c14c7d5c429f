package dev.ashlar.store.http;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.kv.command.Precondition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConditionsTest {
    @Test
    void oneTagIsWhatTheLogChecks() {
        assertThat(Conditions.of(null, null).precondition()).isEqualTo(Precondition.NONE);
        assertThat(Conditions.of("*", null).precondition()).isEqualTo(Precondition.EXISTS);
        assertThat(Conditions.of(null, "*").precondition()).isEqualTo(Precondition.ABSENT);
        assertThat(Conditions.of(" \"42\" ", null).precondition()).isEqualTo(new Precondition.AtRevision(42));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " , ", "42", "\"", "\"1\"\"2\"", "W/1", "w/\"1\"", "*, \"1\""})
    void refusesWhatIsNoListOfTags(String text) {
        assertThatThrownBy(() -> Conditions.of(text, null))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("If-Match");
        assertThatThrownBy(() -> Conditions.of(null, text))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("If-None-Match");
    }

    /** The key is at revision 7, or there is none. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // If-Match          | If-None-Match | at 7  | absent
                "\"7\"               |               | true  | false",
                "\"6\", \"7\"        |               | true  | false",
                "\"a,b\",\"7\"       |               | true  | false",
                "\"6\"               |               | false | false",
                "W/\"7\"             |               | false | false",
                "\"7-gzip\"          |               | false | false",
                "\"07\"              |               | false | false",
                "                  | *             | false | true",
                "                  | \"7\"           | false | true",
                "                  | W/\"7\"         | false | true",
                "                  | \"6\", \"x\"    | true  | true",
                "*                 | \"6\"           | true  | false",
                "*                 | \"7\"           | false | false",
                "\"7\"               | *             | false | false",
            })
    void holdsAsTheStandardSays(String ifMatch, String ifNoneMatch, boolean at7, boolean absent) {
        Conditions conditions = Conditions.of(ifMatch, ifNoneMatch);
        assertThat(conditions.holdAt(7)).isEqualTo(at7);
        assertThat(conditions.holdAt(0)).isEqualTo(absent);

        // What the log is told first never lets through what does not hold; asked again, it lets through what does.
        assertThat(Precondition.holds(conditions.precondition(), 7) && !at7).isFalse();
        assertThat(conditions.preconditionAt(7).isPresent()).isEqualTo(at7);
        assertThat(conditions.preconditionAt(0).isPresent()).isEqualTo(absent);
    }

    @Test
    void aReaderKnowsWhatItHasByWeakTagsToo() {
        assertThat(Conditions.of(null, "\"6\", W/\"7\"").knows(7)).isTrue();
        assertThat(Conditions.of(null, "\"6\"").knows(7)).isFalse();
        assertThat(Conditions.of(null, "\"7-gzip\"").knows(7)).isFalse();
        assertThat(Conditions.of(null, "*").knows(7)).isTrue();
        assertThat(Conditions.NONE.knows(7)).isFalse();
    }
}
