package dev.ashlar.client;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.common.Limits;

/**
 * The keys to list, in the order of their bytes. An empty string is no bound.
 *
 * @param from the first key, inclusive
 * @param to the last key, exclusive
 * @param pageItems the most entries to fetch with one request, from 1 to 10,000
 * @param skips see {@link #skippingUnlistable}
 * @param snapshot see {@link #withoutSnapshot}
 */
public record Scan(
        String prefix,
        String from,
        String to,
        boolean reverse,
        boolean keysOnly,
        int pageItems,
        boolean skips,
        boolean snapshot) {
    private static final int PAGE_ITEMS = 5_000;

    public Scan {
        if (pageItems < 1 || pageItems > Limits.SCAN_LIMIT_MAX) {
            throw new IllegalArgumentException("a page has 1 to " + Limits.SCAN_LIMIT_MAX + " items, not " + pageItems);
        }
    }

    /** A scan that is one snapshot, and skips no key. */
    public Scan(String prefix, String from, String to, boolean reverse, boolean keysOnly, int pageItems) {
        this(prefix, from, to, reverse, keysOnly, pageItems, false, true);
    }

    /** Returns a scan of the keys that begin with a prefix, or of all keys if the prefix is empty. */
    public static Scan prefix(String prefix) {
        return new Scan(prefix, "", "", false, false, PAGE_ITEMS);
    }

    /** Returns a scan from one key, inclusive, to another, exclusive. */
    public static Scan range(String from, String to) {
        return new Scan("", from, to, false, false, PAGE_ITEMS);
    }

    /** Returns this scan in the opposite order. */
    public Scan reversed() {
        return new Scan(prefix, from, to, !reverse, keysOnly, pageItems, skips, snapshot);
    }

    /** Returns this scan without the values. */
    public Scan withoutValues() {
        return new Scan(prefix, from, to, reverse, true, pageItems, skips, snapshot);
    }

    /** Returns this scan with another page size. The default is 5,000; a page also ends at 4 MiB. */
    public Scan pages(int items) {
        return new Scan(prefix, from, to, reverse, keysOnly, items, skips, snapshot);
    }

    /**
     * Returns a scan that passes over the keys that a list cannot return, instead of failing with the code
     * {@code incomplete}. Only etcd's API writes such keys: their names are not UTF-8, or exceed 1,024 bytes.
     *
     * @since 0.8.0
     */
    public Scan skippingUnlistable() {
        return new Scan(prefix, from, to, reverse, keysOnly, pageItems, true, snapshot);
    }

    /**
     * Returns a scan in which each page has the keys of its own instant. It may have half a transaction, but never
     * fails with the code {@code compacted}, however long it takes.
     *
     * @since 0.8.0
     */
    public Scan withoutSnapshot() {
        return new Scan(prefix, from, to, reverse, keysOnly, pageItems, skips, false);
    }

    /** @param isPinned whether the cursor continues a snapshot. Stores of 0.7.0 refuse the parameter that ends one */
    Map<String, String> query(String cursor, boolean isPinned) {
        Map<String, String> query = new LinkedHashMap<>();
        put(query, "prefix", prefix);
        put(query, "from", from);
        put(query, "to", to);
        put(query, "reverse", reverse ? "true" : "");
        put(query, "keys_only", keysOnly ? "true" : "");
        query.put("limit", Integer.toString(pageItems));
        put(query, "cursor", cursor);
        put(query, "snapshot", isPinned && !snapshot ? "false" : "");
        return query;
    }

    private static void put(Map<String, String> query, String name, String value) {
        if (!value.isEmpty()) {
            query.put(name, value);
        }
    }
}
