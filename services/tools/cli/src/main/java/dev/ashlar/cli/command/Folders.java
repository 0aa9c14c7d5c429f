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
 * Lists one level of the key hierarchy, like a directory: the keys directly under a prefix, and one folder for each
 * group of keys that continue after a slash. The scan skips past each folder, so a large one costs only one page.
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
            // '0' follows '/' in ASCII, so this sorts after every key in the folder.
            query.put("from", folder.substring(0, folder.length() - 1) + "0");
            query.remove("cursor");
        }
        JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + Paths.query(query))));
        keys = page.path("items").iterator();
        query.put("cursor", page.path("cursor").asText());
        last = page.path("cursor").asText().isEmpty();
    }
}
