package dev.ashlar.store.kv.scan;

import java.util.List;
import java.util.Optional;

import dev.ashlar.store.kv.row.Item;

/**
 * Page of one shard, or of several shards after a merge.
 *
 * @param items in the order of the scan
 * @param more whether the page ended at its limit of items or bytes, so that further keys may follow its last one; such
 *     a page has at least one item
 * @param omits whether the scan has skipped keys of etcd's API whose name or value the page cannot carry
 * @param revision the revision of the shard's table that was read; 0 if the request has none, if the table cannot be
 *     read at a revision, and after a merge
 * @param counted keys of the page that precede its items, if the request {@linkplain ScanRequest#counts counts}
 */
public record ScanPage(List<Item> items, boolean more, boolean omits, long revision, int counted) {
    /** Page without items, when no shard has any. */
    public static final ScanPage EMPTY = new ScanPage(List.of(), false);

    public ScanPage {
        if (more && items.isEmpty()) {
            throw new IllegalArgumentException("a page without items cannot have more behind it");
        }
    }

    /** A page with an item for each of its keys. */
    public ScanPage(List<Item> items, boolean more, boolean omits, long revision) {
        this(items, more, omits, revision, 0);
    }

    /** A page without a revision. */
    public ScanPage(List<Item> items, boolean more, boolean omits) {
        this(items, more, omits, 0);
    }

    /** A page that omits nothing. */
    public ScanPage(List<Item> items, boolean more) {
        this(items, more, false);
    }

    /**
     * Returns the cursor for the next page of a scan that is not pinned to a snapshot; empty when this page was the
     * last.
     */
    public Optional<String> cursor(boolean reverse) {
        return more ? Optional.of(new ScanCursor(items.getLast().key(), reverse).encode()) : Optional.empty();
    }
}
