package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.log.LogPosition;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;

class PayloadCacheTest {
    private static final int CACHE_BYTES = 64 << 10;
    private static final byte[] FROM_THE_LOG = {};

    private final PayloadCache cache = new PayloadCache(CACHE_BYTES);

    @Test
    void keepsTheNewestPayloadsThatFit() {
        List<Entry> entries = add(10, 20 << 10);

        assertThat(cached(entries)).isEqualTo(entries.subList(7, 10));
    }

    @Test
    void countsTheObjectsOfSmallEntries() {
        List<Entry> entries = add(10_000, 1);

        // A heap histogram shows more than 100 bytes of objects for each entry.
        assertThat(cached(entries)).isNotEmpty().hasSizeLessThan(CACHE_BYTES / 100);
    }

    private List<Entry> add(int count, int commandBytes) {
        List<Entry> entries = new ArrayList<>();
        for (int index = 1; index <= count; index++) {
            Entry entry = (Entry) new Models()
                    .createLogEntryBuilder()
                    .setIndex(index)
                    .setTerm(1)
                    .setOperation(new Operation.Batch(List.of(new byte[commandBytes]), List.of()))
                    .build();
            entry.stored(new LogPosition(1, 0, entry.payloadBytes()), _ -> FROM_THE_LOG);
            cache.add(entry);
            entries.add(entry);
        }
        return entries;
    }

    private static List<Entry> cached(List<Entry> entries) {
        return entries.stream().filter(entry -> entry.payload().length > 0).toList();
    }
}
