package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.row.Keys;

import static org.assertj.core.api.Assertions.assertThat;

/** Range deletions with an idempotency key, as a leader proposes them. */
class NarrowRangeTest {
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

    private static KvSubmission submission(
            KvCommand.DeleteRange range, RangeKeys found, long nowMs, String idempotencyKey, List<KvResult> results) {
        return KvSubmission.ofRange(range, found, 2, nowMs, idempotencyKey, KeyspaceRef.KEY_TABLE, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError("failed: " + failure);
            }
        });
    }

    private KvResult delete(KvCommand.DeleteRange range, String idempotencyKey) throws IOException {
        List<KvResult> results = new ArrayList<>();
        kv.run(List.of(submission(range, kv.shard.reader().rangeKeys(range), kv.nowMs, idempotencyKey, results)));
        return results.getFirst();
    }

    @Test
    void aRetryGetsTheFirstAnswerAlsoFromALeaderOfAnEarlierVersion() throws IOException {
        kv.apply(KvFixture.put("p/1", "x"), KvFixture.put("p/2", "x"), KvFixture.put("q", "x"));

        KvResult first = delete(ALL, "k");
        kv.apply(KvFixture.put("p/3", "later"));

        assertThat(first).isEqualTo(new KvResult.RangeDeleted(2, 3, ""));
        assertThat(delete(ALL, "k")).isEqualTo(first);
        assertThat(kv.idempotent("k", ALL)).as("the request as it is").isEqualTo(first);
        assertThat(kv.value("p/3")).isEqualTo("later");
        assertThat(kv.value("q")).isEqualTo("x");
    }

    @Test
    void aRetryOfWhatAnEarlierVersionDidGetsItsAnswer() throws IOException {
        kv.apply(KvFixture.put("p/1", "x"));

        KvResult first = kv.idempotent("k", ALL);

        assertThat(delete(ALL, "k")).isEqualTo(first);
    }

    /** Keys of few characters, the lowest and highest of Unicode among them, so that most are each other's neighbours. */
    @Test
    void deletesWhatTheWholeRangeWouldDelete() throws IOException {
        Random random = new Random(7);
        String[] parts = {"\0", "a", "b", "\uD7FF", "\uE000", "\uFFFF", "\uD800\uDC00", "\uDBFF\uDFFF"};
        for (int round = 0; round < 300; round++) {
            TreeMap<String, Boolean> keys = new TreeMap<>(Keys::compare);
            for (int i = random.nextInt(12); i > 0; i--) {
                keys.put(text(random, parts, 1 + random.nextInt(4)), true);
            }
            for (String key : keys.keySet()) {
                kv.apply(KvFixture.put(key, "x"));
            }
            String prefix = text(random, parts, random.nextInt(3));
            String after = random.nextBoolean() ? "" : text(random, parts, 1 + random.nextInt(3));
            long expected = keys.keySet().stream()
                    .filter(key -> key.startsWith(prefix) && (after.isEmpty() || Keys.compare(key, after) > 0))
                    .count();

            KvResult result = delete(new KvCommand.DeleteRange(prefix, after, 0), "round-" + round);

            assertThat(result)
                    .as("round %d", round)
                    .isInstanceOfSatisfying(KvResult.RangeDeleted.class, deleted -> assertThat(deleted.deleted())
                            .isEqualTo(expected));
            for (String key : keys.keySet()) {
                kv.apply(KvFixture.delete(key));
            }
        }
    }

    private static String text(Random random, String[] parts, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append(parts[random.nextInt(parts.length)]);
        }
        return text.toString();
    }

    @Test
    void aRangeInPartsGoesOnWhereTheFirstEnded() throws IOException {
        List<KvCommand> puts = new ArrayList<>();
        for (int i = 0; i < Limits.RANGE_DELETE_KEYS_MAX + 5; i++) {
            puts.add(KvFixture.put("p/%05d".formatted(i), "v"));
        }
        kv.apply(puts.toArray(KvCommand[]::new));

        KvResult.RangeDeleted first = (KvResult.RangeDeleted) delete(ALL, "first");
        KvResult second = delete(new KvCommand.DeleteRange("p/", first.lastKey(), first.boundary()), "second");

        assertThat(first.deleted()).isEqualTo(Limits.RANGE_DELETE_KEYS_MAX);
        assertThat(second).isEqualTo(new KvResult.RangeDeleted(5, first.boundary(), ""));
    }

    @Test
    void applyingItPassesOverNoRowsThatWereDeletedAroundItsKeys() throws IOException {
        try (ShardOfTombstones large = new ShardOfTombstones(kv, "p/0300500x")) {
            long searchNanos =
                    ShardOfTombstones.cpuNanos(() -> large.shard.reader().rangeKeys(ALL));
            long oneKeyNanos = applyNanos(large, "one key");
            long noKeyNanos = applyNanos(large, "no key");

            assertThat(large.shard.reader().get("p/0300500x")).isEmpty();
            assertThat(oneKeyNanos).isLessThan(searchNanos / 3);
            assertThat(noKeyNanos).isLessThan(searchNanos / 3);
        }
    }

    private long applyNanos(ShardOfTombstones large, String idempotencyKey) throws IOException {
        KvSubmission range =
                submission(ALL, large.shard.reader().rangeKeys(ALL), kv.nowMs, idempotencyKey, new ArrayList<>());
        return ShardOfTombstones.cpuNanos(() -> large.apply(List.of(range)));
    }
}
