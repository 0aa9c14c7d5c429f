package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;

/**
 * Reads what {@code ashlar export}, {@code etcdctl get -w json} or {@code consul kv export} has written, and checks
 * every item as far as that is possible without a store. One thread.
 */
public final class ImportReader {
    private static final String PLAIN_TEXT = "Write plain text as `text`: {\"key\":\"a\",\"text\":\"b\"}";

    private static final Set<String> FIELDS =
            Set.of("op", "key", "value", "text", "content_type", "ttl", "revision", "absent", "idempotency_key");

    /** An item that no store would take; reading can go on behind it. */
    public static final class WrongItem extends Exception {
        private static final long serialVersionUID = 1;

        WrongItem(String message) {
            super(message);
        }
    }

    private final Documents documents;
    private long leased;
    private long flagged;

    /** What the stream cannot be at all is an {@link IOException}. */
    public ImportReader(InputStream in) throws IOException {
        documents = new Documents(in);
    }

    /** The next item, null at the end. */
    public BulkItem next() throws IOException, WrongItem {
        for (byte[] document = documents.next(); document != null; document = documents.next()) {
            JsonValue item;
            try {
                item = JsonValue.parse(document);
            } catch (IOException notJson) {
                throw wrong("", "not JSON: " + notJson.getMessage());
            }
            if (documents.form() == Documents.Form.ETCD) {
                // Registrations and leaderships, which would live for ever here.
                if (!item.path("lease").asText("0").equals("0")) {
                    leased++;
                    continue;
                }
                return etcd(item);
            }
            return item.has("flags") && !item.has("op") ? consul(item) : own(item);
        }
        return null;
    }

    /** Keys under a lease of etcd, which were left out. */
    public long leased() {
        return leased;
    }

    /** Keys with flags of Consul, which are not kept. */
    public long flagged() {
        return flagged;
    }

    private BulkItem etcd(JsonValue item) throws WrongItem {
        byte[] name = base64("", item.path("key").asText());
        String key = ValuePreview.text(name);
        if (key == null) {
            throw wrong(
                    new String(name, StandardCharsets.UTF_8),
                    "the key is not UTF-8 (base64 " + item.path("key").asText() + ")");
        }
        return put(key, item.path("value").asText());
    }

    private BulkItem consul(JsonValue item) throws WrongItem {
        flagged += item.path("flags").asLong() == 0 ? 0 : 1;
        return put(item.path("key").asText(), item.path("value").asText());
    }

    private BulkItem put(String key, String value) throws WrongItem {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("op", "put");
        fields.put("key", key);
        fields.put("value", value);
        return checked(key, value.isEmpty() ? new byte[0] : base64(key, value), fields);
    }

    private BulkItem own(JsonValue item) throws WrongItem {
        if (!item.isObject()) {
            throw wrong("", "not an object such as {\"key\":\"a\",\"text\":\"b\"}");
        }
        String key = item.path("key").asText();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("op", "put");
        boolean puts = item.path("op").asText("put").equals("put");
        for (Map.Entry<String, JsonValue> field : item.fields().entrySet()) {
            if (!FIELDS.contains(field.getKey())) {
                throw wrong(key, "the field '" + field.getKey() + "' is not known");
            }
            fields.put(field.getKey(), field.getValue());
        }
        if (!item.path("key").isText()
                || (puts && item.path("text").isText() == item.path("value").isText())) {
            throw wrong(key, "it needs a key, and a text or a value in base64");
        }
        if (!item.has("text")) {
            byte[] value = base64(key, item.path("value").asText());
            if (!item.has("op") && ValuePreview.text(value) == null) {
                // A short word is often valid base64, and would be stored as other bytes without a word.
                throw wrong(key, "`value` is base64, and here it gives no text. " + PLAIN_TEXT);
            }
            return checked(key, value, fields);
        }
        String text = item.path("text").asText();
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw wrong(key, "the text holds half a character (an unpaired surrogate)");
        }
        // Escapes could make a text of the largest size too long for a request.
        byte[] value = text.getBytes(StandardCharsets.UTF_8);
        fields.remove("text");
        fields.put("value", Base64.getEncoder().encodeToString(value));
        return checked(key, value, fields);
    }

    private BulkItem checked(String key, byte[] value, Map<String, Object> fields) throws WrongItem {
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > Limits.KEY_BYTES_MAX) {
            throw wrong(key, "a key has 1 to " + Limits.KEY_BYTES_MAX + " bytes, this one " + bytes);
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
            throw wrong(key, "the key holds half a character (an unpaired surrogate)");
        }
        if (value.length > Limits.VALUE_BYTES_MAX) {
            throw wrong(key, "a value has at most " + Limits.VALUE_BYTES_MAX + " bytes, this one " + value.length);
        }
        return new BulkItem(documents.place(), key, fields);
    }

    private byte[] base64(String key, String text) throws WrongItem {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            throw wrong(key, "`value` must be base64. " + PLAIN_TEXT);
        }
    }

    private WrongItem wrong(String key, String why) {
        return new WrongItem(
                documents.place() + (key.isEmpty() ? "" : ", key " + ValuePreview.printable(key)) + ": " + why);
    }
}
