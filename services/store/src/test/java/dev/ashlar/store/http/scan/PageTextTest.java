package dev.ashlar.store.http.scan;

import java.util.Base64;
import java.util.Random;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PageTextTest {
    @Test
    void itsPiecesAreTheTextAndHaveItsLength() {
        PageText page = new PageText();
        StringBuilder expected = new StringBuilder();
        Random random = new Random(7);
        for (int length : new int[] {0, 1, 2, 3, 1_023, 1_024, 1_025, 49_151, 49_152, 49_153, 300_000, 5, 70_001}) {
            byte[] value = new byte[length];
            random.nextBytes(value);
            page.text().append("ключ ").append(length).append(':');
            page.value(value);
            expected.append("ключ ")
                    .append(length)
                    .append(':')
                    .append(Base64.getEncoder().encodeToString(value));
        }
        page.end();
        long length = page.length();
        Buffer all = Buffer.buffer();
        while (page.hasNext()) {
            Buffer piece = page.next();
            assertThat(piece.length()).isBetween(1, PageText.PIECE_BYTES);
            all.appendBuffer(piece);
        }
        assertThat(all.toString()).isEqualTo(expected.toString());
        assertThat(length).isEqualTo(all.length());
    }

    @Test
    void manyShortItemsNeverMakeALongBuilder() {
        PageText page = new PageText();
        for (int i = 0; i < 20_000; i++) {
            page.text().append("😀:");
            page.value(new byte[3]);
            page.endItem();
        }

        assertThat(page.text().capacity()).isLessThan(64 << 10);
        Buffer all = Buffer.buffer();
        for (page.end(); page.hasNext(); ) {
            all.appendBuffer(page.next());
        }
        assertThat(all.toString()).isEqualTo("😀:AAAA".repeat(20_000));
    }
}
