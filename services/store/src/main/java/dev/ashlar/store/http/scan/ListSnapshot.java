package dev.ashlar.store.http.scan;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import dev.ashlar.store.kv.scan.ScanCursor;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/**
 * The revisions at which one request for a list reads the shards' tables. The first page reads the newest keys, and
 * pins the revision that each shard reports. Later pages, also those of later requests with the cursor, read at these
 * revisions. Each shard has its own instant, which tears no transaction since none spans shards.
 *
 * <p>Any thread may complete a shard's page, but only one page of the list is read at a time.
 */
final class ListSnapshot {
    private final int history;
    private final boolean readsRevisions;
    private final long[] revisions;
    private volatile boolean isPinned;

    /**
     * Throws {@code compacted} for a cursor of another cluster or keyspace.
     *
     * @param history names the cluster and the keyspace
     * @param isFinalized see {@link ShardPages#readsRevisions}. A cursor with revisions proves it too, to a store that
     *     has not heard of it yet
     */
    ListSnapshot(ScanParameters.Query query, String history, int shards, boolean isFinalized) {
        List<Long> pins = query.cursor().map(ScanCursor::revisions).orElse(List.of());
        this.history = history.hashCode();
        this.revisions = new long[shards];
        this.isPinned = query.wantsSnapshot() && (query.cursor().isEmpty() ? isFinalized : !pins.isEmpty());
        this.readsRevisions = isFinalized || isPinned;
        if (isPinned && !pins.isEmpty()) {
            if (query.cursor().orElseThrow().history() != this.history || pins.size() != shards) {
                throw ScanCursor.compacted();
            }
            Arrays.setAll(revisions, pins::get);
        }
    }

    /** Returns a reader of the shards' pages in this snapshot. */
    ShardsMerge.Pages of(ShardsMerge.Pages pages) {
        if (!readsRevisions) {
            return pages;
        }
        return (shard, request) -> pages.page(shard, request.at(isPinned ? revisions[shard] : ScanRequest.NEWEST))
                .thenApply(page -> {
                    revisions[shard] = page.revision();
                    if (page.revision() == 0) {
                        isPinned = false;
                    }
                    return page;
                });
    }

    /** Whether all pages so far are one snapshot, which the cursor continues. */
    boolean isPinned() {
        return isPinned;
    }

    /** Returns the cursor for the page after this one; empty when this page was the last. */
    Optional<String> cursor(ScanPage page, boolean reverse) {
        if (!isPinned || !page.more()) {
            return page.cursor(reverse);
        }
        List<Long> pins = Arrays.stream(revisions).boxed().toList();
        return Optional.of(new ScanCursor(page.items().getLast().key(), reverse, history, pins).encode());
    }
}
