package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.RowKeys;

import static org.assertj.core.api.Assertions.assertThat;

class RowCacheTest {
    private static final int KEYS = 48_000;

    private final RowCache cache = new RowCache();
    private final int state = cache.newState();

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Optional<byte[]> row(String text) {
        return Optional.of(bytes(text));
    }

    private String cached(int of, byte[] key) {
        Optional<byte[]> row = cache.get(of, key);
        return row == null
                ? "unknown"
                : row.map(value -> new String(value, StandardCharsets.UTF_8)).orElse("absent");
    }

    @Test
    void forgettingARangeKeepsAllOtherRowsAndFreesItsPlaces() {
        int other = cache.newState();
        for (int i = 0; i < 8_000; i++) {
            cache.read(state, bytes("a" + i), row("a"));
            cache.read(state, bytes("b" + i), row("b"));
            cache.read(state, bytes("c" + i), row("c"));
            cache.read(other, bytes("b" + i), row("other"));
        }
        IntFunction<String> kept =
                i -> cached(state, bytes("a" + i)) + cached(state, bytes("c" + i)) + cached(other, bytes("b" + i));
        List<String> before = IntStream.range(0, 8_000).mapToObj(kept).toList();

        cache.forget(state, bytes("b"), bytes("c"));
        for (int i = 0; i < 100; i++) {
            cache.read(state, bytes("d" + i), row("d"));
        }

        assertThat(IntStream.range(0, 8_000).mapToObj(kept)).isEqualTo(before).contains("acother");
        assertThat(IntStream.range(0, 8_000).mapToObj(i -> cached(state, bytes("b" + i))))
                .containsOnly("unknown");
    }

    @Test
    void twoThreadsNeverSeeTheRowsOfEachOther() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> evictEachOther(cache.newState()));
        evictEachOther(state);
        other.join();
    }

    /** "Aa" and "BB" have the same hash, so eight keys of each state compete for eight places. */
    private void evictEachOther(int of) {
        for (int i = 0; i < 100_000; i++) {
            byte[] key =
                    bytes(Integer.toBinaryString(8 + i % 8).replace("0", "Aa").replace("1", "BB"));
            cache.read(of, key, row("old"));
            cache.changed(of, key, row(of + "-" + i));
            assertThat(cached(of, key)).isIn("unknown", of + "-" + i);
        }
    }

    @Test
    void aCachedRowIsTheLastOneThatWasWritten() {
        // There are more keys than places, in two states, so that keys evict each other.
        int other = cache.newState();
        Map<String, String> truth = new HashMap<>();
        Random random = new Random(7);
        int known = 0;
        for (int i = 1; i <= 400_000; i++) {
            int of = random.nextBoolean() ? state : other;
            String key = "key-" + random.nextInt(60_000);
            String expected = truth.getOrDefault(of + key, "absent");
            String found = cached(of, bytes(key));
            if (found.equals("unknown")) {
                cache.read(of, bytes(key), expected.equals("absent") ? Optional.empty() : row(expected));
            } else {
                known++;
                assertThat(found).isEqualTo(expected);
            }
            String next = random.nextInt(5) == 0 ? "absent" : "v".repeat(random.nextInt(200)) + i;
            cache.changed(of, bytes(key), next.equals("absent") ? Optional.empty() : row(next));
            truth.put(of + key, next);
        }
        assertThat(known).isGreaterThan(100_000);
    }

    /** With one set of four places for each key, about 4,800 keys would be missing, and a write of each would read the disk. */
    @Test
    void keysThatFillThreeQuartersOfItPushHardlyAnyOut() {
        for (int i = 0; i < KEYS; i++) {
            cache.read(state, bytes("orders/%017d".formatted(i)), row("value"));
        }

        long lost = IntStream.range(0, KEYS)
                .filter(i -> cache.get(state, bytes("orders/%017d".formatted(i))) == null)
                .count();

        assertThat(lost).isLessThan(KEYS / 200);
    }

    @Test
    void aReplacedStateKnowsNothingOfTheOneBefore() {
        cache.read(state, bytes("a"), row("1"));

        assertThat(cached(cache.newState(), bytes("a"))).isEqualTo("unknown");
        assertThat(cached(state, bytes("a"))).isEqualTo("1");
    }

    @Test
    void keysWithOneHashAreTwoKeys() {
        byte[] one = bytes("Aa");
        byte[] other = bytes("BB");
        assertThat(Arrays.hashCode(one)).isEqualTo(Arrays.hashCode(other));

        cache.read(state, one, row("1"));
        assertThat(cached(state, other)).isEqualTo("unknown");
        cache.read(state, other, Optional.empty());

        assertThat(cached(state, one)).isEqualTo("1");
        assertThat(cached(state, other)).isEqualTo("absent");
    }

    @Test
    void aLongRowIsNotKept() {
        cache.read(state, bytes("k".repeat(173)), row("1"));
        cache.read(state, bytes("k".repeat(174)), row("1"));
        cache.read(state, bytes("k".repeat(175)), Optional.empty());

        assertThat(cached(state, bytes("k".repeat(173)))).isEqualTo("1");
        assertThat(cached(state, bytes("k".repeat(174)))).isEqualTo("unknown");
        assertThat(cached(state, bytes("k".repeat(175)))).isEqualTo("unknown");
    }

    @Test
    void theNewestVersionOfAKeyIsKeptWithoutItsValue() throws IOException {
        byte[] key = new RowKeys(0).newest(ByteString.copyFromUtf8("key"));
        KeyVersion version = KeyVersion.newBuilder()
                .setModRevision(9)
                .setContentType("text/plain")
                .build();
        byte[] row = version.toBuilder()
                .setValue(ByteString.copyFrom(new byte[1_000]))
                .build()
                .toByteArray();

        cache.read(state, key, Optional.of(row));

        assertThat(KeyVersion.parseFrom(cache.get(state, key).orElseThrow())).isEqualTo(version);
    }
}
