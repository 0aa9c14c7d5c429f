package dev.ashlar.store.api;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.kv.command.FencingToken;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FencesTest {
    @Test
    void aPlainNameStandsForItself() {
        assertThat(Fences.parse("jobs/{7}=42")).isEqualTo(new FencingToken("jobs/{7}", 42));
        assertThat(Fences.parse("a%2Fb=c=1")).as("no escape").isEqualTo(new FencingToken("a%2Fb=c", 1));
    }

    @Test
    void anyOtherNameIsEncodedAsInRfc8187() {
        assertThat(Fences.parse("UTF-8''schl%C3%BCssel=7")).isEqualTo(new FencingToken("schlüssel", 7));
        assertThat(Fences.parse("utf-8''%20a%0A=7")).isEqualTo(new FencingToken(" a\n", 7));
        assertThatThrownBy(() -> Fences.parse("UTF-8''%C3=7")).isInstanceOf(ApiException.class);
    }

    @Test
    void bytesThatAreSentAsTheyAreAreUtf8OrElseLatin1() {
        String bytes = new String("schlüssel=7".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertThat(Fences.parse(bytes)).isEqualTo(new FencingToken("schlüssel", 7));
        assertThat(Fences.parse("schlüssel=7")).isEqualTo(new FencingToken("schlüssel", 7));
    }
}
