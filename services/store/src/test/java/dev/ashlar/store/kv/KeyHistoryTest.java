package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.Rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class KeyHistoryTest {
    private static KeyHistory read(KvFixture kv, String key, long to, int changesMax, long bytesMax)
            throws IOException {
        return kv.shard.reader().changes(new KeyHistory.Query(key, false, false, to, "", false, changesMax, bytesMax));
    }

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
            assertThat(read(kv, "k", Long.MAX_VALUE, 9, 99)).isEqualTo(new KeyHistory(0, List.of(), false));
            kv.apply(KvFixture.put("k", "a"), KvFixture.put("other", "b"), KvFixture.put("k", "c"));
            kv.nowMs += 1_000;
            kv.apply(KvFixture.delete("k"), new KvCommand.Lock("k", "me", 5_000), KvFixture.put("k", "d"));

            KeyHistory all = read(kv, "k", Long.MAX_VALUE, 9, 99);

            assertThat(changes(all)).containsExactly("6=d", "4 gone", "3=c", "1=a");
            assertThat(all.sinceMs()).isEqualTo(KvFixture.START_MS);
            assertThat(all.changes().getFirst().atMs()).isEqualTo(KvFixture.START_MS + 1_000);
            assertThat(all.more()).isFalse();
            assertThat(changes(read(kv, "k", 5, 1, 99))).containsExactly("4 gone");
        }
    }

    @Test
    void keepsToItsLimits() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            for (String value : List.of("1111", "2222", "3333")) {
                kv.apply(KvFixture.put("k", value));
            }

            assertThat(changes(read(kv, "k", Long.MAX_VALUE, 2, 99))).containsExactly("3=3333", "2=2222");
            assertThat(changes(read(kv, "k", Long.MAX_VALUE, 9, 8))).containsExactly("3=3333", "2=2222");
            assertThat(changes(read(kv, "k", Long.MAX_VALUE, 9, 1))).containsExactly("3=3333");
            assertThat(read(kv, "k", Long.MAX_VALUE, 9, 1).more()).isTrue();
        }
    }

    @Test
    void beginsWithTheOldestEventThatIsLeft() throws IOException {
        try (KvFixture kv = new KvFixture(6, 3_600_000)) {
            for (int i = 1; i <= 100; i++) {
                kv.apply(KvFixture.put(i % 2 == 0 ? "even" : "odd", "v"));
            }

            assertThat(changes(read(kv, "odd", Long.MAX_VALUE, 100, 1_000)))
                    .hasSize(15)
                    .endsWith("71=v");
        }
    }

    /** Regression: the value of a key that was older than the history could not be recovered after its deletion. */
    @Test
    void hasReplacedValuesWhosePutsHaveLeftTheHistory() throws IOException {
        try (KvFixture kv = new KvFixture(6, 3_600_000)) {
            kv.apply(KvFixture.put("deleted", "old"), KvFixture.put("replaced", "older"));
            for (int i = 0; i < 100; i++) {
                kv.apply(KvFixture.put("other", "v"));
            }

            kv.apply(KvFixture.delete("deleted"), KvFixture.put("replaced", "new"));
            assertThat(previous(kv, "deleted", 99)).containsExactly("1=old");

            kv.apply(KvFixture.put("deleted", "again"), KvFixture.put("replaced", "newer"));
            assertThat(previous(kv, "deleted", 99)).containsExactly("none", "1=old");
            assertThat(previous(kv, "replaced", 99)).containsExactly("104=new", "2=older");
            assertThat(previous(kv, "replaced", 1)).containsExactly("104=new");
        }
    }

    @Test
    void aCompactionEndsAReplacedValueButNotTheChange() throws IOException {
        try (KvFixture kv = new KvFixture(6, 3_600_000)) {
            kv.apply(KvFixture.put("k", "old"));
            for (int i = 0; i < 100; i++) {
                kv.apply(KvFixture.put("other", "v"));
            }
            kv.apply(KvFixture.put("k", "new"), KvFixture.delete("k"));

            kv.etcd(KeyspaceCommand.newBuilder()
                    .setCompaction(CompactionRequest.newBuilder().setRevision(kv.etcdRevision())));
            kv.etcd(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));

            assertThat(previous(kv, "k", 99)).containsExactly("102=new", "none");
        }
    }

    @Test
    void readsNoChangeOfAnotherKey() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            for (String key : List.of("k", "other", "k", "other")) {
                kv.apply(KvFixture.put(key, "v"));
            }

            kv.shard.edit(rows -> {
                rows.delete(Rows.history(2));
                rows.delete(Rows.history(4));
                return null;
            });

            assertThat(changes(read(kv, "k", Long.MAX_VALUE, 9, 99))).containsExactly("3=v", "1=v");
            assertThatIOException()
                    .isThrownBy(() -> read(kv, "other", Long.MAX_VALUE, 9, 99))
                    .withMessage("the history has no row for revision 4");
        }
    }

    @Test
    void hasTheChangesOfARestoreWhichLeavesNoVersions() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            Restoration.Builder part = Restoration.newBuilder().setBackup("one");
            kv.etcd(KeyspaceCommand.newBuilder().setRestoration(part));
            kv.apply(KvFixture.put("k", "a"));
            kv.apply(KvFixture.delete("k"));
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setRestoration(part.addRows(SavedRow.newBuilder().setRevision(2))));

            kv.apply(KvFixture.put("k", "b"));

            assertThat(changes(read(kv, "k", Long.MAX_VALUE, 9, 99))).containsExactly("3=b", "2 gone", "1=a");
        }
    }

    @ParameterizedTest
    @EnumSource(KvFixture.Rules.class)
    void hasWhatAWatchWouldGetAcrossMigrationsCompactionsAndRestarts(KvFixture.Rules rules) throws IOException {
        Random random = new Random(1);
        try (KvFixture kv = new KvFixture(20, 3_600_000, rules)) {
            for (int entry = 1; entry <= 400; entry++) {
                kv.apply(Stream.generate(() -> anyCommand(random))
                        .limit(1 + random.nextInt(4))
                        .toArray(KvCommand[]::new));
                if (entry % 150 == 0) {
                    kv.reopen();
                } else if (entry == 60) {
                    kv.etcd(KvFixture.migration(rules != KvFixture.Rules.OWN_TABLE));
                } else if (entry > 60 && entry % 25 == 0 && rules != KvFixture.Rules.OWN_TABLE) {
                    kv.etcd(KeyspaceCommand.newBuilder()
                            .setCompaction(CompactionRequest.newBuilder().setRevision(kv.etcdRevision())));
                    kv.etcd(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
                }

                assertThatHistoryEqualsWatch(kv.shard.reader(), random);
            }
        }
    }

    private static KvCommand anyCommand(Random random) {
        String key = "k" + random.nextInt(8);
        return switch (random.nextInt(10)) {
            case 0, 1 -> KvFixture.delete(key);
            case 2 -> new KvCommand.Lock(key, "me", 5_000);
            case 3 -> new KvCommand.DeleteRange(key, "", 0);
            default -> KvFixture.put(key, "v" + random.nextInt());
        };
    }

    private static void assertThatHistoryEqualsWatch(ShardReader shard, Random random) throws IOException {
        boolean isPrefix = random.nextInt(4) == 0;
        boolean deleted = isPrefix && random.nextBoolean();
        String name = isPrefix ? "k" : "k" + random.nextInt(8);
        long to = Math.max(0, shard.revision() + 10 - random.nextInt(40));
        String after = random.nextBoolean() ? "" : "l";
        int max = 1 + random.nextInt(15);
        long first = Math.max(0, shard.historyFirst() - 1);
        List<KeyHistory.Change> watched = shard.history(first, Integer.MAX_VALUE).after(first).reversed().stream()
                .filter(event -> event.changesKey() && event.key().startsWith(name))
                .filter(event -> event.revision() < to || (event.revision() == to && after.isEmpty()))
                .filter(event -> !deleted || event.item().isEmpty())
                .map(event -> new KeyHistory.Change(0, event, Optional.empty()))
                .toList();

        KeyHistory history = shard.changes(new KeyHistory.Query(name, isPrefix, deleted, to, after, false, max, 9_999));

        assertThat(changes(history))
                .isEqualTo(changes(new KeyHistory(0, watched.subList(0, Math.min(max, watched.size())), false)));
        assertThat(history.more()).isEqualTo(watched.size() > max);
    }

    private static List<String> previous(KvFixture kv, String key, long bytesMax) throws IOException {
        return kv
                .shard
                .reader()
                .changes(new KeyHistory.Query(key, false, false, Long.MAX_VALUE, "", true, 9, bytesMax))
                .changes()
                .stream()
                .map(change -> change.previous()
                        .map(item -> item.revision() + "=" + new String(item.value(), StandardCharsets.UTF_8))
                        .orElse("none"))
                .toList();
    }
}
