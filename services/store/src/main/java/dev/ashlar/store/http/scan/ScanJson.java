package dev.ashlar.store.http.scan;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import com.fasterxml.jackson.core.JsonGenerator;

import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.kv.KeyHistory;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;

/** Writes the JSON responses for key listings and for the change history of keys. Has no side effects. */
final class ScanJson {
    /**
     * The fields that follow the items of a page.
     *
     * @param count the number of keys, if the client asked for it in place of the items
     */
    record Ending(Optional<String> cursor, boolean isSnapshot, boolean omits, OptionalLong count) {}

    private ScanJson() {}

    /**
     * Formats one page of a key listing as a JSON response body.
     *
     * @param nowMs the current time, on the same clock as the keys' expiry times; used to compute their remaining TTLs
     */
    static PageText page(ScanPage found, Ending ending, boolean keysOnly, long nowMs) {
        PageText page = new PageText();
        JsonText.appendObject(page.text(), json -> {
            json.writeArrayFieldStart("items");
            for (Item item : found.items()) {
                writeItem(json, page, item, keysOnly, nowMs);
            }
            json.writeEndArray();
            if (ending.count().isPresent()) {
                json.writeNumberField("count", ending.count().getAsLong());
            }
            json.writeStringField("cursor", ending.cursor().orElse(null));
            if (ending.isSnapshot()) {
                json.writeBooleanField("snapshot", true);
            }
            if (ending.omits()) {
                json.writeBooleanField("omitted", true);
            }
        });
        page.text().append('\n');
        return page.end();
    }

    static PageText lines(List<Item> items, boolean keysOnly, long nowMs) {
        PageText page = new PageText();
        JsonText.append(page.text(), json -> {
            for (Item item : items) {
                writeItem(json, page, item, keysOnly, nowMs);
                json.writeRaw('\n');
            }
        });
        return page.end();
    }

    private static void writeItem(JsonGenerator json, PageText page, Item item, boolean keysOnly, long nowMs)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("key", item.key());
        if (!keysOnly) {
            // Write the key's value without Jackson, so that a large value is base64-encoded chunk by chunk while the
            // response is sent, and is never in memory twice.
            json.writeFieldName("value");
            json.writeRawValue("\"");
            json.flush();
            page.value(item.value());
            json.writeRaw('"');
        }
        json.writeNumberField("revision", item.revision());
        json.writeStringField("content_type", item.contentType());
        if (item.expiresAtMs() != 0) {
            json.writeNumberField(
                    item.isLeased() ? "lease_expires_in_ms" : "expires_in_ms", Math.max(0, item.expiresAtMs() - nowMs));
        }
        json.writeEndObject();
        json.flush();
        page.endItem();
    }

    /** The latest changes of a key, newest first. */
    static String history(String key, KeyHistory history, int shard) {
        return JsonText.object(json -> {
            json.writeStringField("key", key);
            writeChanges(json, history, false, shard);
        });
    }

    /** The latest changes of a shard's keys that begin with a prefix, newest first. */
    static String changes(String prefix, KeyHistory history, int shard, int shards) {
        return JsonText.object(json -> {
            json.writeStringField("prefix", prefix);
            writeChanges(json, history, true, shard);
            json.writeNumberField("shards", shards);
        });
    }

    private static void writeChanges(JsonGenerator json, KeyHistory history, boolean withKeys, int shard)
            throws IOException {
        json.writeArrayFieldStart("items");
        for (KeyHistory.Change change : history.changes()) {
            writeChange(json, change, withKeys);
        }
        json.writeEndArray();
        json.writeBooleanField("more", history.more());
        json.writeNumberField("since_ms", history.sinceMs());
        json.writeNumberField("shard", shard);
    }

    private static void writeChange(JsonGenerator json, KeyHistory.Change change, boolean withKey) throws IOException {
        Optional<Item> item = change.event().item();
        json.writeStartObject();
        if (withKey) {
            json.writeStringField("key", change.event().key());
        }
        json.writeNumberField("revision", change.event().revision());
        json.writeNumberField("at_ms", change.atMs());
        json.writeStringField("event", item.isPresent() ? "put" : "delete");
        if (item.isPresent()) {
            writeValue(json, item.get());
        }
        if (change.previous().isPresent()) {
            json.writeObjectFieldStart("previous");
            json.writeNumberField("revision", change.previous().get().revision());
            writeValue(json, change.previous().get());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeValue(JsonGenerator json, Item item) throws IOException {
        json.writeBinaryField("value", item.value());
        json.writeStringField("content_type", item.contentType());
    }
}
