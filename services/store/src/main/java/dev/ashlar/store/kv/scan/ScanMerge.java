package dev.ashlar.store.kv.scan;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.Keys;

/**
 * Merge of the pages that different shards return for one request. It merges two pages at a time: the result is a page
 * itself, and can be merged with the next one.
 *
 * <ol>
 *   <li>Take the next item in the order of the scan from either page.
 *   <li>Stop when the page is full (items, bytes).
 *   <li>Stop at the end of an input page whose shard has more items: the next item might be among those that were not
 *       read.
 * </ol>
 *
 * <p>The next page begins after the last key of this one, so no key is returned twice or left out, whatever is written
 * between two pages. Pure function.
 */
public final class ScanMerge {
    private ScanMerge() {}

    /** Merges two responses of different shards to {@code request}, in either order. */
    public static ScanPage merge(ScanRequest request, ScanPage one, ScanPage other) {
        int sign = request.reverse() ? -1 : 1;
        List<Item> items = new ArrayList<>();
        boolean omits = one.omits() || other.omits();
        long bytes = 0;
        int nextOfOne = 0;
        int nextOfOther = 0;
        while (true) {
            boolean oneIsOut = nextOfOne == one.items().size();
            boolean otherIsOut = nextOfOther == other.items().size();
            if ((oneIsOut && one.more()) || (otherIsOut && other.more())) {
                return new ScanPage(items, true, omits);
            }
            if (oneIsOut && otherIsOut) {
                return new ScanPage(items, false, omits);
            }
            boolean takesOne = otherIsOut
                    || (!oneIsOut
                            && sign
                                            * Keys.compare(
                                                    one.items().get(nextOfOne).key(),
                                                    other.items()
                                                            .get(nextOfOther)
                                                            .key())
                                    < 0);
            Item item = takesOne ? one.items().get(nextOfOne++) : other.items().get(nextOfOther++);
            bytes += sizeBytes(item);
            if (items.size() == request.limit() || (bytes > Limits.SCAN_PAGE_BYTES_MAX && !items.isEmpty())) {
                return new ScanPage(items, true, omits);
            }
            items.add(item);
        }
    }

    /** Size of an item, as it counts towards the bytes of a page. */
    static long sizeBytes(Item item) {
        return item.key().length() + (long) item.value().length;
    }
}
