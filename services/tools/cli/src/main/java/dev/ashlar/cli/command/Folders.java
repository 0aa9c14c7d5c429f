package dev.ashlar.cli.command;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.client.http.KeyPage;

/**
 * Lists one level of slash-separated keys, like a directory: under {@code app/}, the key {@code app/db/url} appears as
 * the folder {@code app/db/}. Each request starts after the last folder seen, so at most one page of a large folder's
 * keys is fetched.
 */
final class Folders {
    /** About as many keys as cost the same as a request. A page has this many for each name of the page before. */
    private static final int KEYS_PER_NAME = 200;

    private final KeyPages pages;
    private final String prefix;
    private String folder = "";

    /** @param pages the keys that begin with the prefix */
    Folders(KeyPages pages, String prefix) {
        this.pages = pages;
        this.prefix = prefix;
        pages.inPagesOf(KEYS_PER_NAME);
    }

    /** Returns the keys and folders of the next page; none at the end of the listing. */
    List<String> next() throws InterruptedException {
        List<String> names = new ArrayList<>();
        while (names.isEmpty()) {
            List<KeyPage.Key> keys = pages.next();
            if (keys.isEmpty()) {
                break;
            }
            for (KeyPage.Key key : keys) {
                if (folder.isEmpty() || !key.name().startsWith(folder)) {
                    int slash = key.name().indexOf('/', prefix.length());
                    folder = slash < 0 ? "" : key.name().substring(0, slash + 1);
                    names.add(folder.isEmpty() ? key.name() : folder);
                }
            }
            if (!folder.isEmpty()) {
                // Skip the folder's remaining keys: '0' follows '/' in ASCII, so "db0" sorts after every key in "db/".
                pages.skipTo(folder.substring(0, folder.length() - 1) + "0");
            }
            pages.inPagesOf(Math.max(1, names.size()) * KEYS_PER_NAME);
        }
        return names;
    }
}
