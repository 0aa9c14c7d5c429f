package dev.ashlar.store.api;

import java.util.Arrays;
import java.util.Base64;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JsonTextTest {
    @Test
    void escapesWhatJsonAndLinesCannotHold() {
        String text = "a\"b\\c\n\t\u0000\b\f\u001b\u007f\u2028\u2029/€😀";

        assertThat(JsonText.object(json -> json.writeStringField("key", text)))
                .isEqualTo("{\"key\":\"a\\\"b\\\\c\\n\\t\\u0000\\u0008\\u000c\\u001b\\u007f\\u2028\\u2029/€😀\"}\n");
    }

    @Test
    void valuesAreBase64WithoutLineBreaks() {
        assertThat(JsonText.members(json -> json.writeBinaryField("value", new byte[301])))
                .isEqualTo("\"value\":\"" + "A".repeat(402) + "==\"");
    }

    @Test
    void bytesAreStandardBase64WithPaddingAndWithoutLineBreaks() {
        byte[] key = new byte[1_000];
        Arrays.fill(key, (byte) 0xfb);

        assertThat(JsonText.object(json -> json.writeBinaryField("key", key)))
                .isEqualTo("{\"key\":\"" + Base64.getEncoder().encodeToString(key) + "\"}\n");
    }
}
