package dev.ashlar.common.query;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class SizesTest {
    @ParameterizedTest
    @CsvSource({"0,0", "1Ki,1024", "500MiB,524288000", "2GiB,2147483648", "999999TiB,1099510528264372224"})
    void aNumberWithAUnitIsASize(String text, long bytes) {
        assertThat(Sizes.bytes(text)).hasValue(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "1G", "1 GiB", "-1GiB", "1.5GiB", "1000000TiB", "1gib"})
    void anythingElseIsNone(String text) {
        assertThat(Sizes.bytes(text)).isEmpty();
    }
}
