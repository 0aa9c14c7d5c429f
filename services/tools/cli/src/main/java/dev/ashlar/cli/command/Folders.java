package dev.ashlar.cli.command;

import java.util.Iterator;
import java.util.List;

import dev.ashlar.client.http.JsonValue;

/**
 * Lists one level of slash-separated keys, like a directory: under {@code app/}, the key {@code app/db/url} appears as
 * the folder {@code app/db/}. Each request starts after the last folder seen, so at most one page of a large folder's
 * keys is fetched.
 */
final class Folders {
    private static final int PAGE_KEYS = 200;

    private final KeyPages pages;
    private final String prefix;
    private Iterator<JsonValue> keys = List.<JsonValue>of().iterator();
    private String folder = "";

    /** @param pages the keys that begin with the prefix */
    Folders(KeyPages pages, String prefix) {
        this.pages = pages.inPagesOf(PAGE_KEYS);
        this.prefix = prefix;
    }

    /** Returns the next key or folder, or null at the end of the listing. */
    String next() throws InterruptedException {
        while (true) {
            while (keys.hasNext()) {
                String key = keys.next().path("key").asText();
                if (folder.isEmpty() || !key.startsWith(folder)) {
                    int slash = key.indexOf('/', prefix.length());
                    folder = slash < 0 ? "" : key.substring(0, slash + 1);
                    return folder.isEmpty() ? key : folder;
                }
            }
            if (!folder.isEmpty()) {
                // Skip the folder's remaining keys: '0' follows '/' in ASCII, so "db0" sorts after every key in "db/".
                pages.skipTo(folder.substring(0, folder.length() - 1) + "0");
            }
            keys = pages.next().iterator();
            if (!keys.hasNext()) {
                return null;
            }
        }
    }
}
