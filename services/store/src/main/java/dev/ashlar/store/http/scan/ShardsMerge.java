package dev.ashlar.store.http.scan;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.scan.ScanMerge;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/**
 * One page over all shards.
 *
 * <ol>
 *   <li>Ask a few shards at once, the next when one has answered; each gives its share of the bytes of a page at most,
 *       or one item.
 *   <li>Merge every answer at once into what there is, and let go what the page has no room for.
 * </ol>
 *
 * <p>So what a list holds in memory does not grow with the number of shards. On one event loop.
 */
final class ShardsMerge {
    /** Gives a page of one shard: {@link ShardPages#page}. */
    @FunctionalInterface
    interface Pages {
        CompletableFuture<ScanPage> page(int shard, ScanRequest request);
    }

    private final Pages pages;
    private final int shards;
    private final ScanRequest request;
    private final Executor loop;
    private final CompletableFuture<ScanPage> whole = new CompletableFuture<>();
    private ScanPage merged = ScanPage.EMPTY;
    private int asked;
    private int answered;

    private ShardsMerge(Pages pages, int shards, ScanRequest request, Executor loop) {
        this.pages = pages;
        this.shards = shards;
        this.request = request;
        this.loop = loop;
    }

    /** Begins; the page comes on the event loop, or what the first shard that failed said. */
    static CompletableFuture<ScanPage> page(Pages pages, int shards, ScanRequest request, Executor loop) {
        ShardsMerge merge = new ShardsMerge(pages, shards, request, loop);
        for (int i = 0; i < Math.min(shards, Limits.SCAN_SHARDS_AT_ONCE_MAX); i++) {
            merge.askNext();
        }
        return merge.whole;
    }

    /** What a shard may give to a page, in bytes of keys and values. */
    static int shareBytes(int shards) {
        return Limits.SCAN_PAGE_BYTES_MAX / Math.min(shards, Limits.SCAN_SHARDS_AT_ONCE_MAX);
    }

    private void askNext() {
        var unused = pages.page(asked++, request).whenCompleteAsync(this::took, loop);
    }

    private void took(ScanPage page, Throwable failed) {
        if (failed != null) {
            whole.completeExceptionally(failed);
        }
        if (whole.isDone()) {
            return;
        }
        merged = ScanMerge.merge(request, merged, page);
        if (++answered == shards) {
            whole.complete(merged);
        } else if (asked < shards) {
            askNext();
        }
    }
}
