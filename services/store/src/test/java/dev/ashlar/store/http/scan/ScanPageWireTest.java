package dev.ashlar.store.http.scan;

import java.io.IOException;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;

import static org.assertj.core.api.Assertions.assertThat;

/** Golden test: the names of the record's components are the fields that stores of other releases read. */
class ScanPageWireTest {
    private static final String PAGE = """
            {"items":[{"key":"a","value":"dg==","content_type":"text/plain","revision":3,"create_revision":2,\
            "expires_at_ms":1}],"more":true}""";

    @Test
    void aPageHasTheFieldsOfEveryRelease() throws IOException {
        ObjectMapper json = new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        ScanPage page = json.readValue(PAGE, ScanPageWire.class).toPage();

        assertThat(page.items().getFirst())
                .usingRecursiveComparison()
                .isEqualTo(new Item("a", new byte[] {'v'}, "text/plain", 3, 2, 1));
        assertThat(json.writeValueAsString(ScanPageWire.of(page))).isEqualTo(PAGE);
    }
}
