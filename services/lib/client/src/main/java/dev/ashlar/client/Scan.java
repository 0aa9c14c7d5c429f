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
 */
public record Scan(String prefix, String from, String to, boolean reverse, boolean keysOnly, int pageItems) {
    private static final int PAGE_ITEMS = 500;

    public Scan {
        if (pageItems < 1 || pageItems > Limits.SCAN_LIMIT_MAX) {
            throw new IllegalArgumentException("a page has 1 to " + Limits.SCAN_LIMIT_MAX + " items, not " + pageItems);
        }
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
        return new Scan(prefix, from, to, !reverse, keysOnly, pageItems);
    }

    /** Returns this scan without the values. */
    public Scan withoutValues() {
        return new Scan(prefix, from, to, reverse, true, pageItems);
    }

    /** Returns this scan with another page size. The default is 500. */
    public Scan pages(int items) {
        return new Scan(prefix, from, to, reverse, keysOnly, items);
    }

    Map<String, String> query(String cursor) {
        Map<String, String> query = new LinkedHashMap<>();
        put(query, "prefix", prefix);
        put(query, "from", from);
        put(query, "to", to);
        put(query, "reverse", reverse ? "true" : "");
        put(query, "keys_only", keysOnly ? "true" : "");
        query.put("limit", Integer.toString(pageItems));
        put(query, "cursor", cursor);
        return query;
    }

    private static void put(Map<String, String> query, String name, String value) {
        if (!value.isEmpty()) {
            query.put(name, value);
        }
    }
}
