package dev.ashlar.access.answer;

import io.vertx.core.MultiMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class BodyFormTest {
    private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();

    @ParameterizedTest
    @ValueSource(strings = {"", "identity", "UTF-8", "utf-8", "ISO-8859-1", "charset=utf-8", "binary", "none"})
    void whatIsNoContentCodingIsIgnored(String encoding) {
        assertThat(BodyForm.coding(headers.add("Content-Encoding", encoding))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"gzip|gzip", "GZIP|gzip", "br|br", "zstd|zstd", "utf-8, deflate|deflate", "gzip;q=1|gzip"})
    void contentCodingIsFound(String encoding, String coding) {
        assertThat(BodyForm.coding(headers.add("Content-Encoding", encoding))).contains(coding);
    }

    @Test
    void contentCodingIsFoundInALaterHeader() {
        headers.add("Content-Encoding", "identity").add("Content-Encoding", "gzip");

        assertThat(BodyForm.coding(headers)).contains("gzip");
    }

    @ParameterizedTest
    @CsvSource({
        "bytes 0-0/1, 1, false",
        "bytes 0-9/10, 10, false",
        "bytes 0-9/10, , false",
        "bytes */0, 0, false",
        "bytes 0-9/10, 5, true",
        "bytes 0-4/10, 5, true",
        "bytes 5-9/10, 5, true",
        "bytes 0-4/*, 5, true",
        "bytes */10, 0, true",
        "bytes 0-99999999999999999999/1, 1, true",
        "items 0-0/1, 1, true"
    })
    void onlyARangeOfTheWholeValueIsTaken(String range, String length, boolean isPart) {
        headers.add("Content-Range", range);
        if (length != null) {
            headers.add("Content-Length", length);
        }

        assertThat(BodyForm.isPart(headers)).isEqualTo(isPart);
    }
}
