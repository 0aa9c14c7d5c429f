package dev.ashlar.store.http.scan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanCursor;
import dev.ashlar.store.kv.scan.ScanPage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ListSnapshotTest {
    /** The cursor of 0.7.0 after the key {@code a}. */
    private static final String RELEASED = "AQBh";

    private final List<String> sent = new ArrayList<>();
    private final long[] newest = {7, 9};

    /** Reads one page of two shards, and returns its cursor. */
    private String page(String query, String history, boolean isFinalized) {
        sent.clear();
        ScanParameters.Query list = ScanParameters.parseList("limit=1&" + query);
        ListSnapshot snapshot = new ListSnapshot(list, history, newest.length, isFinalized);
        ShardsMerge.Pages shards = (shard, request) -> {
            sent.add(ScanParameters.format(request));
            long asked = request.revision().orElse(0);
            Item item = new Item(shard == 0 ? "a" : "b", new byte[0], "a/b", 1, 1, 0);
            long revision = request.revision().isPresent() && asked == 0 ? newest[shard] : asked;
            return CompletableFuture.completedFuture(new ScanPage(List.of(item), true, false, revision));
        };
        List<Runnable> loop = new ArrayList<>();
        CompletableFuture<ScanPage> page = ShardsMerge.page(snapshot.of(shards), newest.length, list.scan(), loop::add);
        loop.forEach(Runnable::run);
        return snapshot.cursor(page.join(), false).orElseThrow();
    }

    @Test
    void untilFinalizeNothingIsSentThatTheLastReleaseRefuses() {
        assertThat(page("", "c/1", false)).isEqualTo(RELEASED);
        assertThat(page("snapshot=false&skip=true&cursor=" + RELEASED, "c/1", false))
                .isEqualTo(RELEASED);
        assertThat(sent).containsOnly("limit=1&cursor=" + RELEASED);
    }

    @Test
    void laterPagesReadEachShardAtItsFirstRevisionAlsoAtAStoreThatHasNotHeardOfFinalize() {
        String cursor = page("", "c/1", true);
        newest[0] = 100;

        assertThat(page("cursor=" + cursor, "c/1", false)).isEqualTo(cursor);

        assertThat(sent).containsExactly("limit=1&revision=7&cursor=AQBh", "limit=1&revision=9&cursor=AQBh");
    }

    @Test
    void aReleasedCursorARestoreAndAListWithoutSnapshotReadTheNewestKeys() {
        String pinned = page("", "other/1", true);

        for (String query : List.of("cursor=" + RELEASED, "restore=true", "snapshot=false&cursor=" + pinned)) {
            assertThat(page(query, "c/1", true)).as(query).isEqualTo(RELEASED);
            assertThat(sent).hasSize(2).allMatch(request -> request.contains("revision=0"));
        }
    }

    @Test
    void aShardWithoutRevisionsMakesTheListNoSnapshot() {
        newest[1] = 0;

        assertThat(page("", "c/1", true)).isEqualTo(RELEASED);
    }

    @Test
    void aCursorOfAnotherClusterOrKeyspaceIsGone() {
        String cursor = page("", "c/1", true);

        for (String history : List.of("c/2", "d/1")) {
            assertThatThrownBy(() -> page("cursor=" + cursor, history, true))
                    .isInstanceOfSatisfying(
                            ApiException.class, gone -> assertThat(gone.code()).isEqualTo(ErrorCode.COMPACTED));
        }
    }

    @Test
    void theBytesOfACursorStay() {
        ScanCursor longest = new ScanCursor(
                "k".repeat(Limits.KEY_BYTES_MAX), true, -1, Collections.nCopies(Limits.SHARDS_MAX, Long.MAX_VALUE));

        assertThat(ScanCursor.decode(longest.encode(), true)).isEqualTo(longest);
        assertThat(ScanCursor.decode("AgAFAgcJYQ", false)).isEqualTo(new ScanCursor("a", false, 5, List.of(7L, 9L)));
    }
}
