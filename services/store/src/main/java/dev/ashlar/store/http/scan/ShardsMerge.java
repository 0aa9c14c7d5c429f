package dev.ashlar.store.http.scan;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.scan.ScanMerge;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/**
 * Builds one page of a key listing by merging the scan results of all shards.
 *
 * <ol>
 *   <li>A few shards are read at a time, and the page's size limit is divided equally among those few. A shard's result
 *       exceeds its share only if it holds a single key-value pair.
 *   <li>Each shard's result is merged as it arrives. Keys that do not fit the page are read again for the next page.
 * </ol>
 *
 * <p>So the memory that a listing uses does not grow with the number of shards. Confined to one event loop.
 */
final class ShardsMerge {
    /** Reads one shard's keys for a page of a key listing. See {@link ShardPages#page}. */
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
    private int requested;
    private int received;

    private ShardsMerge(Pages pages, int shards, ScanRequest request, Executor loop) {
        this.pages = pages;
        this.shards = shards;
        this.request = request;
        this.loop = loop;
    }

    /**
     * Reads a page of keys from every shard, and merges them. The future completes on the event loop, with the merged
     * page or with the first error from any shard.
     */
    static CompletableFuture<ScanPage> page(Pages pages, int shards, ScanRequest request, Executor loop) {
        ShardsMerge merge = new ShardsMerge(pages, shards, request, loop);
        for (int i = 0; i < Math.min(shards, Limits.SCAN_SHARDS_AT_ONCE_MAX); i++) {
            merge.requestNext();
        }
        return merge.whole;
    }

    /** Size limit for one shard's contribution to a page of a key listing, in bytes of keys and values. */
    static int shareBytes(int shards) {
        return Limits.SCAN_PAGE_BYTES_MAX / Math.min(shards, Limits.SCAN_SHARDS_AT_ONCE_MAX);
    }

    private void requestNext() {
        var unused = pages.page(requested++, request).whenCompleteAsync(this::onPage, loop);
    }

    private void onPage(ScanPage page, Throwable failed) {
        if (failed != null) {
            whole.completeExceptionally(failed);
        }
        if (whole.isDone()) {
            return;
        }
        merged = shards == 1 ? page : ScanMerge.merge(request, merged, page);
        if (++received == shards) {
            whole.complete(merged);
        } else if (requested < shards) {
            requestNext();
        }
    }
}
