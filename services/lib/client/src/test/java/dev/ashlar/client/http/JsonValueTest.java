package dev.ashlar.client.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class JsonValueTest {
    @Test
    void whatIsReadIsWrittenAgain() throws IOException {
        String json = "{\"a\":[1,-2.50e+3,true,false,null,\"x\\\"\\\\\\n"
                + "\\u001B€\"],\"b\":{},\"c\":[],\"d\":9007199254740993}";

        assertThat(parse(json).toString()).isEqualTo(json);
    }

    @Test
    void fieldsAreReadByTypeAndMissingOnesAreEmpty() throws IOException {
        JsonValue value =
                parse(" { \"n\" : 42 , \"t\" : \"x\\/\\u00fc\\ud83d\\ude00\" , \"y\" : true , \"z\" : null } ");

        assertThat(value.path("n").asLong()).isEqualTo(42);
        assertThat(value.path("t").asText()).isEqualTo("x/ü😀");
        assertThat(value.path("y").asBoolean()).isTrue();
        assertThat(value.path("z").isNull()).isTrue();
        assertThat(value.has("z")).isTrue();
        assertThat(value.path("none").path("deeper").asText()).isEmpty();
        assertThat(value.path("none").has("x")).isFalse();
        assertThat(value.path("t").asLong()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "[1,]",
                "{\"a\":1,}",
                "{\"a\" 1}",
                "{a:1}",
                "01",
                "1.",
                "-",
                "+1",
                "NaN",
                "tru",
                "\"a",
                "\"\n\"",
                "\"\\x\"",
                "\"\\u12g4\"",
                "\"\\u٠٠٤١\"",
                "1 2",
                "[1",
                "{\"a\":",
                "]",
                "{\"a\":1,\"a\":2}",
                "<html>"
            })
    void whatIsNoJsonIsRefused(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(IOException.class);
    }

    @Test
    void bytesThatAreNotUtf8AreRefused() {
        assertThatThrownBy(() -> JsonValue.parse(new byte[] {'"', (byte) 0xff, '"'}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("UTF-8");
    }

    @Test
    void theLargestValueIsWithinTheLimitsOfTheParser() throws IOException {
        String value = Base64.getEncoder().encodeToString(new byte[Limits.STORED_VALUE_BYTES_MAX]);
        String item = "{\"value\":\"" + value + "\"}";

        JsonValue page = parse("[" + String.join(",", Collections.nCopies(16, item)) + "]");

        assertThat(page)
                .hasSize(16)
                .allMatch(read -> read.path("value").asText().equals(value));
    }

    @Test
    void anErrorNamesThePositionAndQuotesNothing() {
        assertThatThrownBy(() -> parse("{\"token\": secret}"))
                .hasMessageMatching("it is malformed near character 1\\d");
    }

    @Test
    void depthIsBounded() {
        assertThatThrownBy(() -> parse("[".repeat(100_000))).isInstanceOf(IOException.class);
    }

    @Test
    void objectsAreWrittenInTheirOrderWithoutWhatIsMissing() {
        assertThat(JsonValue.line(JsonValue.object("b", 1, "a", List.of("x", true), "c", null)))
                .isEqualTo("{\"b\":1,\"a\":[\"x\",true]}");
    }

    private static JsonValue parse(String json) throws IOException {
        return JsonValue.parse(json.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void theReplacementCharacterIsTextButAnInvalidByteIsNot() throws IOException {
        byte[] replacement = {'"', (byte) 0xef, (byte) 0xbf, (byte) 0xbd, '"'};

        assertThat(JsonValue.parse(replacement).asText()).isEqualTo(Character.toString(0xfffd));
        assertThatThrownBy(() -> JsonValue.parse(new byte[] {'"', (byte) 0xff, '"'}))
                .hasMessage("it is not UTF-8");
    }
}
