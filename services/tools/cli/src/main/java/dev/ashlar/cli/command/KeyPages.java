package dev.ashlar.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.Limits;

/** Iterates over a key listing in pages of the server's maximum size: 10,000 items or 4 MiB. */
final class KeyPages {
    private final ApiClient stores;
    private final Map<String, String> query;
    private long left;
    private boolean hasOmitted;

    /** Prepares a listing. {@code limit} is the maximum total number of keys, or null for all. */
    KeyPages(ApiClient stores, Map<String, String> query, Long limit) {
        this.stores = stores;
        this.query = new LinkedHashMap<>(query);
        this.left = limit == null ? Long.MAX_VALUE : limit;
    }

    /** The milliseconds until a listed key expires by its TTL or its lease; empty if it has neither. */
    static OptionalLong expiresInMs(JsonValue item) {
        String field = item.has("lease_expires_in_ms") ? "lease_expires_in_ms" : "expires_in_ms";
        return item.has(field) ? OptionalLong.of(item.path(field).asLong()) : OptionalLong.empty();
    }

    /** Whether the listing left out keys that the HTTP API cannot return, such as binary keys from etcd clients. */
    boolean hasOmitted() {
        return hasOmitted;
    }

    /**
     * Fetches the next page of keys as a JSON array, with their values if the query asks for them. The result is empty
     * at the end of the listing.
     */
    JsonValue next() throws InterruptedException {
        JsonValue items = JsonValue.NOTHING;
        while (items.size() == 0 && left > 0) {
            query.put("limit", Long.toString(Math.min(left, Limits.SCAN_LIMIT_MAX)));
            JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + Paths.query(query))));
            items = page.path("items");
            hasOmitted |= page.has("omitted");
            String cursor = page.path("cursor").asText();
            left = cursor.isEmpty() ? 0 : left - items.size();
            query.put("cursor", cursor);
        }
        return items;
    }
}
