package dev.ashlar.cli.command;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;

/**
 * Lists one level of slash-separated keys, like a directory: under {@code app/}, the key {@code app/db/url} appears as
 * the folder {@code app/db/}. Each request starts after the last folder seen, so at most one page of a large folder's
 * keys is fetched.
 */
final class Folders {
    private static final int PAGE_KEYS = 200;

    private final ApiClient stores;
    private final String prefix;
    private final Map<String, String> query = new LinkedHashMap<>();
    private Iterator<JsonValue> keys = List.<JsonValue>of().iterator();
    private String folder = "";
    private boolean last;

    Folders(ApiClient stores, String prefix) {
        this.stores = stores;
        this.prefix = prefix;
        query.put("keys_only", "true");
        query.put("limit", Integer.toString(PAGE_KEYS));
        if (!prefix.isEmpty()) {
            query.put("prefix", prefix);
        }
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
            if (last) {
                return null;
            }
            page();
        }
    }

    private void page() throws InterruptedException {
        if (!folder.isEmpty()) {
            // Skip the folder's remaining keys: '0' follows '/' in ASCII, so "db0" sorts after every key in "db/".
            query.put("from", folder.substring(0, folder.length() - 1) + "0");
            query.remove("cursor");
        }
        JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + Paths.query(query))));
        keys = page.path("items").iterator();
        query.put("cursor", page.path("cursor").asText());
        last = page.path("cursor").asText().isEmpty();
    }
}
