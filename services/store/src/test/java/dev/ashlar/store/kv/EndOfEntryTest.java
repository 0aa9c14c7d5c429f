package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistoryRows;

import static org.assertj.core.api.Assertions.assertThat;

/** Which event of the history is the last of its log entry for a watch, compared with a search of the whole entry. */
class EndOfEntryTest {
    private static final int CHANGES = 100;

    /** With the larger values, readers get the entry in three parts. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void everyPrefixAndKeyHasExactlyOneLastEvent(int valueBytes) throws IOException {
        try (KvFixture kv = entry(valueBytes)) {
            assertExact(read(kv, rows -> rows));
            assertExact(read(kv, rows -> HistoryRows.decode(rows.encode()).orElseThrow()));
        }
    }

    /** An entry of puts of random short keys, which ends with a lock that has the name of the first key. */
    private static KvFixture entry(int valueBytes) throws IOException {
        List<String> keys = new Random(1)
                .ints(CHANGES, 0, 200)
                .mapToObj(number -> Integer.toString(number, 3))
                .toList();
        List<KvCommand> commands = new ArrayList<>();
        keys.forEach(key -> commands.add(KvFixture.put(key, "x".repeat(valueBytes))));
        commands.add(new KvCommand.Lock(keys.getFirst(), "me", 5_000));
        KvFixture kv = new KvFixture();
        kv.apply(commands.toArray(KvCommand[]::new));
        return kv;
    }

    private static List<HistoryEvent> read(KvFixture kv, UnaryOperator<HistoryRows> transfer) throws IOException {
        List<HistoryEvent> events = new ArrayList<>();
        while (events.size() < CHANGES) {
            List<HistoryEvent> part =
                    transfer.apply(kv.shard.reader().history(events.size(), 1)).after(events.size());
            assertThat(part).isNotEmpty();
            events.addAll(part);
        }
        return events.subList(0, CHANGES);
    }

    private static void assertExact(List<HistoryEvent> events) {
        for (int i = 0; i < events.size(); i++) {
            HistoryEvent event = events.get(i);
            List<String> later =
                    events.stream().skip(i + 1L).map(HistoryEvent::key).toList();
            assertThat(event.isLastOfKey()).as("event %d", i).isEqualTo(!later.contains(event.key()));
            for (int length = 0; length <= event.key().length(); length++) {
                String prefix = event.key().substring(0, length);
                assertThat(event.isLastBelow(prefix))
                        .as("event %d below '%s'", i, prefix)
                        .isEqualTo(later.stream().noneMatch(key -> key.startsWith(prefix)));
            }
        }
    }
}
