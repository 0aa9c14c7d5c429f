package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.row.Keys;

import static org.assertj.core.api.Assertions.assertThat;

/** Range deletion by the names of the keys. */
class RangeKeysTest {
    private static final KvCommand.DeleteRange ALL = new KvCommand.DeleteRange("p/", "", 0);

    private KvFixture kv;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture();
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private KvSubmission submission(RangeKeys found, KvCallback callback) {
        return KvSubmission.ofKeys(found, KvEnvelope.FORMAT_MAX, kv.nowMs, KeyspaceRef.KEY_TABLE, callback);
    }

    private KvResult apply(RangeKeys found) throws IOException {
        List<KvResult> results = new ArrayList<>();
        KvSubmission entry = submission(found, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError("failed: " + failure);
            }
        });
        kv.run(List.of(entry));
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    /** The keys are read by a scan, which gives up among other keys and among tombstones. */
    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "40, false", "3, true", "100, true"})
    void deletesTheNamedKeysWhateverLiesBetweenThem(int step, boolean hasTombstones) throws IOException {
        int keys = 3_000;
        kv.apply(IntStream.range(0, keys)
                .mapToObj(i -> KvFixture.put(key(i), "x"))
                .toArray(KvCommand[]::new));
        if (hasTombstones) {
            kv.apply(IntStream.range(0, keys)
                    .filter(i -> i % step != 0)
                    .mapToObj(i -> KvFixture.delete(key(i)))
                    .toArray(KvCommand[]::new));
        }

        KvResult result =
                kv.one(new KvCommand.DeleteKeys(named(IntStream.range(0, keys).filter(i -> i % step == 0))));

        assertThat(result).isEqualTo(new KvResult.RangeDeleted(keys / step, 0, ""));
        for (int i = 0; i < keys; i++) {
            assertThat(kv.value(key(i))).isEqualTo(i % step == 0 || hasTombstones ? "absent" : "x");
        }
    }

    @Test
    void seesTheChangesOfItsOwnEntryAndDeletesARepeatedKeyOnce() throws IOException {
        kv.apply(
                IntStream.range(0, 50).mapToObj(i -> KvFixture.put(key(i), "x")).toArray(KvCommand[]::new));
        kv.reopen();
        KvCommand twice = new KvCommand.DeleteKeys(named(IntStream.range(0, 100).map(i -> i % 50)));

        List<KvResult> results =
                kv.apply(new KvCommand.DeleteRange(key(7), "", 0), KvFixture.put(key(30), "y"), twice, twice);

        assertThat(results).endsWith(new KvResult.RangeDeleted(48, 0, ""), new KvResult.RangeDeleted(0, 0, ""));
        assertThat(kv.value(key(30))).isEqualTo("y");
        assertThat(kv.one(KvFixture.delete(key(7)))).isEqualTo(new KvResult.NotFound());
    }

    private static String key(int number) {
        return "p/" + (10_000 + number);
    }

    /** The keys with the revisions that they got when they were put in order. */
    private static List<KvCommand.DeleteKeys.Key> named(IntStream numbers) {
        return numbers.mapToObj(i -> new KvCommand.DeleteKeys.Key(Keys.bytes(key(i)), i + 1))
                .toList();
    }

    @Test
    void deletesWhatWasFoundAndSparesWhatWasWrittenSince() throws IOException {
        kv.apply(
                KvFixture.put("p/1", "x"),
                KvFixture.put("p/2", "x"),
                KvFixture.put("p/3", "x"),
                KvFixture.put("q", "x"));
        RangeKeys found = kv.shard.reader().rangeKeys(ALL);
        kv.apply(KvFixture.put("p/2", "y"), KvFixture.delete("p/3"), KvFixture.put("p/4", "y"));

        assertThat(apply(found)).isEqualTo(new KvResult.RangeDeleted(1, 4, ""));

        assertThat(kv.value("p/1")).isEqualTo("absent");
        assertThat(kv.value("p/2")).isEqualTo("y");
        assertThat(kv.value("p/4")).isEqualTo("y");
        assertThat(kv.value("q")).isEqualTo("x");
    }

    @Test
    void applyingItDoesNotPassOverRowsThatWereDeletedBefore() throws IOException {
        try (ShardOfTombstones large = new ShardOfTombstones(kv, "p/last")) {
            // Only the first search is sure to meet the tombstones, since it has them compacted.
            long searchNanos =
                    ShardOfTombstones.cpuNanos(() -> large.shard.reader().rangeKeys(ALL));
            RangeKeys found = large.shard.reader().rangeKeys(ALL);
            assertThat(found.deletions()).hasSize(1);
            KvSubmission entry = submission(found, KvCallback.NOBODY);

            long applyNanos = ShardOfTombstones.cpuNanos(() -> large.apply(List.of(entry)));

            assertThat(large.shard.reader().get("p/last")).isEmpty();
            assertThat(applyNanos).isLessThan(searchNanos / 3);
        }
    }

    @Test
    void noPartOfALargeRangeTakesWhatWasWrittenAfterTheFirstBegan() throws IOException {
        int keys = 2 * Limits.RANGE_DELETE_KEYS_MAX + 5;
        List<KvCommand> puts = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            puts.add(KvFixture.put("p/%05d".formatted(i), "v"));
        }
        kv.apply(puts.toArray(KvCommand[]::new));

        KvResult.RangeDeleted first =
                (KvResult.RangeDeleted) apply(kv.shard.reader().rangeKeys(ALL));
        kv.apply(KvFixture.put("p/late", "late"));
        KvResult.RangeDeleted second =
                (KvResult.RangeDeleted) apply(kv.shard.reader().rangeKeys(after(first)));
        KvResult third = apply(kv.shard.reader().rangeKeys(after(second)));

        assertThat(first.deleted() + second.deleted()).isEqualTo(2L * Limits.RANGE_DELETE_KEYS_MAX);
        assertThat(third).isEqualTo(new KvResult.RangeDeleted(5, keys, ""));
        assertThat(kv.value("p/late")).isEqualTo("late");
    }

    private static KvCommand.DeleteRange after(KvResult.RangeDeleted part) {
        return new KvCommand.DeleteRange("p/", part.lastKey(), part.boundary());
    }

    /** Followers see only the bytes of the commands, and followers of earlier versions apply the same commands. */
    @Test
    void otherReplicasApplyTheSame() throws IOException {
        kv.apply(KvFixture.put("p/1", "x"), KvFixture.put("p/2", "x"));
        KvSubmission entry = submission(kv.shard.reader().rangeKeys(ALL), KvCallback.NOBODY);
        try (KvStateMachine follower = kv.open("follower")) {
            KvSubmission one = kv.submission(KvFixture.put("p/1", "x"), Optional.empty(), new ArrayList<>());
            KvSubmission two = kv.submission(KvFixture.put("p/2", "x"), Optional.empty(), new ArrayList<>());
            follower.apply(new LogEntry(1, List.of(one.bytes(), two.bytes()), List.of()));
            follower.apply(new LogEntry(2, List.of(entry.bytes()), List.of()));
            follower.endOfTurn();
            kv.run(List.of(entry));
            assertThat(follower.checksum()).isEqualTo(kv.shard.checksum());
        }
    }
}
