package dev.ashlar.store.http.scan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** S8: a list of many shards holds no more in memory than one of few. */
class ShardsMergeTest {
    private static final ScanRequest ALL = new ScanRequest("", "", "", 100, false, false, Optional.empty());

    private record Asked(int shard, CompletableFuture<ScanPage> page) {}

    private final Deque<Asked> waiting = new ArrayDeque<>();

    private CompletableFuture<ScanPage> ask(int shard) {
        Asked asked = new Asked(shard, new CompletableFuture<>());
        waiting.add(asked);
        return asked.page();
    }

    private static Item item(int number) {
        return new Item("%04d".formatted(number), new byte[64 << 10], "a/b", 1, 1, 0);
    }

    @Test
    void fewShardsAreAskedAtOnceAndEachForItsShare() {
        int shards = Limits.SHARDS_MAX;
        CompletableFuture<ScanPage> page = ShardsMerge.page((shard, request) -> ask(shard), shards, ALL, Runnable::run);
        int most = 0;
        List<Integer> asked = new ArrayList<>();
        while (!waiting.isEmpty()) {
            most = Math.max(most, waiting.size());
            Asked next = waiting.removeLast();
            asked.add(next.shard());
            assertThat(page).isNotDone();
            next.page().complete(new ScanPage(List.of(item(next.shard()), item(next.shard() + shards)), true));
        }
        assertThat(asked).hasSize(shards).doesNotHaveDuplicates();
        assertThat((long) most * ShardsMerge.shareBytes(shards)).isLessThanOrEqualTo(Limits.SCAN_PAGE_BYTES_MAX);
        assertThat(page).isCompletedWithValueMatching(ScanPage::more);
        // As many as have room, and none is left out: shard n has the keys n and n + 256.
        assertThat(page.join().items())
                .hasSize(63)
                .extracting(Item::key)
                .isSorted()
                .endsWith("0062");
    }

    @Test
    void aShardThatFailsEndsItAndNoOtherIsAsked() {
        CompletableFuture<ScanPage> page =
                ShardsMerge.page((shard, request) -> ask(shard), Limits.SHARDS_MAX, ALL, Runnable::run);
        int asked = waiting.size();
        waiting.removeFirst().page().completeExceptionally(new ApiException(ErrorCode.NO_LEADER, "none"));
        assertThat(page).isCompletedExceptionally();
        waiting.removeFirst().page().complete(ScanPage.EMPTY);
        assertThat(waiting).hasSize(asked - 2);
    }
}
