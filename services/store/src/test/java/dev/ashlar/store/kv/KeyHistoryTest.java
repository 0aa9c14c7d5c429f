package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.command.KvCommand;

import static org.assertj.core.api.Assertions.assertThat;

class KeyHistoryTest {
    private static List<String> changes(KeyHistory history) {
        return history.changes().stream()
                .map(change -> change.event().revision()
                        + change.event()
                                .item()
                                .map(item -> "=" + new String(item.value(), StandardCharsets.UTF_8))
                                .orElse(" gone"))
                .toList();
    }

    @Test
    void hasTheChangesOfOneKeyNewestFirst() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            assertThat(KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 9, 99))
                    .isEqualTo(new KeyHistory(0, List.of(), false));
            kv.apply(KvFixture.put("k", "a"), KvFixture.put("other", "b"), KvFixture.put("k", "c"));
            kv.nowMs += 1_000;
            kv.apply(KvFixture.delete("k"), new KvCommand.Lock("k", "me", 5_000), KvFixture.put("k", "d"));

            KeyHistory all = KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 9, 99);

            assertThat(changes(all)).containsExactly("6=d", "4 gone", "3=c", "1=a");
            assertThat(all.sinceMs()).isEqualTo(KvFixture.START_MS);
            assertThat(all.changes().getFirst().atMs()).isEqualTo(KvFixture.START_MS + 1_000);
            assertThat(all.more()).isFalse();
            assertThat(changes(KeyHistory.read(kv.shard.reader(), "k", 5, 1, 99)))
                    .containsExactly("4 gone");
        }
    }

    @Test
    void keepsToItsLimits() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            for (String value : List.of("1111", "2222", "3333")) {
                kv.apply(KvFixture.put("k", value));
            }

            assertThat(changes(KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 2, 99)))
                    .containsExactly("3=3333", "2=2222");
            assertThat(changes(KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 9, 8)))
                    .containsExactly("3=3333", "2=2222");
            assertThat(changes(KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 9, 1)))
                    .containsExactly("3=3333");
            assertThat(KeyHistory.read(kv.shard.reader(), "k", Long.MAX_VALUE, 9, 1)
                            .more())
                    .isTrue();
        }
    }

    @Test
    void beginsWithTheOldestEventThatIsLeft() throws IOException {
        try (KvFixture kv = new KvFixture(6, 3_600_000)) {
            for (int i = 1; i <= 100; i++) {
                kv.apply(KvFixture.put(i % 2 == 0 ? "even" : "odd", "v"));
            }

            assertThat(changes(KeyHistory.read(kv.shard.reader(), "odd", Long.MAX_VALUE, 100, 1_000)))
                    .hasSize(15)
                    .endsWith("71=v");
        }
    }
}
