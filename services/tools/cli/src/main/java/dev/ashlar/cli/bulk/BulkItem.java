package dev.ashlar.cli.bulk;

import java.util.Base64;
import java.util.Map;

import dev.ashlar.client.http.JsonValue;

/**
 * One operation of a bulk import: a put, or a delete that the input or {@code --prune} asks for.
 *
 * @param place the item's position in the input, such as "line 12", for error messages
 * @param fields the item's JSON fields for {@code POST /v1/batch}
 */
public record BulkItem(String place, String key, Map<String, Object> fields) {
    /** Whether this item is a delete rather than a put. */
    public boolean deletes() {
        return text("op").equals("delete");
    }

    /** The value to write; empty for a deletion. */
    public byte[] value() {
        return Base64.getDecoder().decode(text("value"));
    }

    /** The Content-Type to store with the value; empty if the input specifies none. */
    public String contentType() {
        return text("content_type");
    }

    private String text(String name) {
        Object field = fields.get(name);
        return field instanceof JsonValue json ? json.asText() : field == null ? "" : field.toString();
    }
}
