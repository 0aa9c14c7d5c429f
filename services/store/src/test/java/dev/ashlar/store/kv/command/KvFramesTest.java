package dev.ashlar.store.kv.command;

import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;

import static org.assertj.core.api.Assertions.assertThat;

class KvFramesTest {
    private static final List<Item> ITEMS = List.of(
            new Item("a/ключ", new byte[] {1, 2, 3}, "text/plain", 7, 3, 1_800_000_000_000L),
            new Item("b", new byte[0], ContentTypes.DEFAULT, 9, 9, 0));

    @Test
    void aPageArrivesAsItWasSent() {
        for (ScanPage page : List.of(new ScanPage(ITEMS, true), new ScanPage(ITEMS, false), ScanPage.EMPTY)) {
            ScanPage read = KvFrames.readPage(KvFrames.page(page)).orElseThrow();
            assertThat(read).usingRecursiveComparison().isEqualTo(page);
        }
    }

    @Test
    void whatIsNoPageIsNotTakenForOne() {
        byte[] whole = KvFrames.page(new ScanPage(ITEMS, true));
        for (int length = 0; length < whole.length; length++) {
            assertThat(KvFrames.readPage(Arrays.copyOf(whole, length))).isEmpty();
        }
        assertThat(KvFrames.readPage(Arrays.copyOf(whole, whole.length + 1))).isEmpty();
        assertThat(KvFrames.readPage(new byte[] {1, 0}))
                .as("more behind nothing")
                .isEmpty();
    }
}
