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
 * One level of keys with slashes: keys themselves, and once for all keys that go on after a slash, their common
 * beginning. What stands below such a folder is skipped by starting again behind it, so a large one costs one page.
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

    /** The next key or folder, null at the end. */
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
            // '0' follows '/', so this is behind every key of the folder.
            query.put("from", folder.substring(0, folder.length() - 1) + "0");
            query.remove("cursor");
        }
        JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + Paths.query(query))));
        keys = page.path("items").iterator();
        query.put("cursor", page.path("cursor").asText());
        last = page.path("cursor").asText().isEmpty();
    }
}
