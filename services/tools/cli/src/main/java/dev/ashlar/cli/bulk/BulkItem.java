package dev.ashlar.cli.bulk;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.client.http.JsonValue;

/**
 * One operation of a bulk import: a put, or a delete that the input or {@code --prune} asks for.
 *
 * @param place the item's position in the input, such as "line 12", for error messages
 * @param value null for a delete
 * @param options the optional fields of an item of {@code POST /v1/batch}, such as {@code ttl}
 */
@SuppressWarnings("ArrayRecordComponent") // Items are never compared.
public record BulkItem(String place, String key, byte[] value, Map<String, Object> options) {
    public static BulkItem deletion(String place, String key) {
        return new BulkItem(place, key, null, Map.of());
    }

    /** Whether this item is a delete rather than a put. */
    public boolean deletes() {
        return value == null;
    }

    /** The Content-Type to store with the value; empty if the input specifies none. */
    public String contentType() {
        return options.get("content_type") instanceof JsonValue type ? type.asText() : "";
    }

    public BulkItem with(String option, Object setting) {
        Map<String, Object> more = new LinkedHashMap<>(options);
        more.put(option, setting);
        return new BulkItem(place, key, value, more);
    }

    /** The item's fields for {@code POST /v1/batch}. */
    Map<String, Object> fields() {
        Map<String, Object> fields = JsonValue.object("op", deletes() ? "delete" : "put", "key", key);
        fields.putAll(options);
        if (!deletes()) {
            // Send text values as base64 too: JSON escaping could expand a large one beyond the request size limit.
            fields.put("value", Base64.getEncoder().encodeToString(value));
        }
        return fields;
    }
}
