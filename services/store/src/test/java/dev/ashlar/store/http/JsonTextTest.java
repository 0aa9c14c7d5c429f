package dev.ashlar.store.http;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JsonTextTest {
    @Test
    void escapesWhatJsonAndLinesCannotHold() {
        StringBuilder out = new StringBuilder();
        JsonText.quote(out, "a\"b\\c\n\u0000\u2028€😀");
        assertThat(out).hasToString("\"a\\\"b\\\\c\\n\\u0000\\u2028€😀\"");
    }
}
