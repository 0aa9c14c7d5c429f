package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.query.StrictBase64;

/**
 * Parses a JSON export for import: the output of {@code ashlar export}, {@code etcdctl get -w json},
 * {@code consul kv export}, or Consul's {@code GET /v1/kv/?recurse}.
 */
final class JsonExport {
    private static final String PLAIN_TEXT = "Write plain text as `text`: {\"key\":\"a\",\"text\":\"b\"}";

    private static final Set<String> OPTIONS = Set.of("content_type", "ttl", "revision", "absent", "idempotency_key");
    private static final List<String> STRINGS = List.of("key", "text", "value", "content_type", "idempotency_key");

    private static final Pattern CONTENT_TYPE = Pattern.compile("[ -~]{1," + Limits.CONTENT_TYPE_BYTES_MAX + "}");

    private final Documents documents;
    private final Items items;
    private final ExportFrame frame = new ExportFrame();
    private final Set<List<String>> consulScopes = new HashSet<>();
    /** Whether any JSON object read so far has a {@code key} field. Otherwise the input is not a key-value export. */
    private boolean recognized;
    /**
     * Whether the input so far contains a value or a delete operation. Input with neither was probably exported with
     * {@code --keys-only}, and importing it would write empty values.
     */
    private boolean hasValues;
    /** The last content type that was found valid, which the next item most likely has too. Null at first. */
    private String validContentType;

    private JsonExport(Documents documents, Items items) {
        this.documents = documents;
        this.items = items;
    }

    /**
     * Parses an export into {@code items}. Returns true if a closing bracket or a last line ({@link ExportFrame})
     * proves that the export is complete. Returns false for other JSON Lines, and for empty input, which may come from
     * a failed export.
     */
    static boolean read(InputStream in, Items items, boolean allowsKeysOnly) throws IOException, InterruptedException {
        Documents documents = new Documents(in);
        JsonExport export = new JsonExport(documents, items);
        for (String document = documents.next(); document != null; document = documents.next()) {
            export.item(document);
        }
        export.frame.checkEnded();
        if (items.invalid() > 0 && !export.recognized) {
            throw ImportSource.unknownFormat();
        }
        if (items.valid() > 0 && !export.hasValues && !allowsKeysOnly) {
            throw new IOException("no key has a value, as in an export with --keys-only. Export again with values;"
                    + " if the values really are empty, add --allow-empty");
        }
        return documents.form() != Documents.Form.LINES || export.frame.hasEnded();
    }

    private void item(String document) throws IOException, InterruptedException {
        JsonValue item;
        try {
            item = JsonValue.parse(document);
        } catch (IOException notJson) {
            recognized |= document.matches("(?s)\\s*\\{\\s*\"(op|key)\".*");
            if (recognized && documents.endedWithinLine()) {
                throw new IOException(documents.place() + ", the last one, is not JSON (" + notJson.getMessage()
                        + "): the export may have been cut short");
            }
            frame.take(JsonValue.NOTHING, documents.place());
            reject("", "not JSON: " + notJson.getMessage());
            return;
        }
        if (frame.take(item, documents.place())) {
            return;
        }
        // An export of 0.7.0 that fails ends with this field.
        if (item.has("export_failed")) {
            throw new IOException("the export was cut short: `ashlar export` failed before its end");
        }
        recognized |= item.has("key") || item.has("Key");
        if (documents.form() == Documents.Form.ETCD) {
            etcd(item);
        } else if (item.has("Key") && item.has("Flags")) {
            consul(
                    item.path("Key"),
                    item.path("Value"),
                    item.path("Flags"),
                    item.path("Namespace"),
                    item.path("Partition"));
        } else if (item.has("flags") && !item.has("op")) {
            consul(
                    item.path("key"),
                    item.path("value"),
                    item.path("flags"),
                    item.path("namespace"),
                    item.path("partition"));
        } else {
            own(item);
        }
    }

    private void etcd(JsonValue item) throws InterruptedException {
        hasValues |= item.has("value");
        // Skip keys with a lease, such as service registrations and leader keys: imported, they would never expire.
        if (!item.path("lease").asText("0").equals("0")) {
            items.leaveOut("key", "under a lease of etcd: the programs that own such keys write them again");
            return;
        }
        byte[] name = base64("", "key", item.path("key"));
        String key = name == null ? null : ValuePreview.text(name);
        if (key != null) {
            put(key, item.path("value"));
        } else if (name != null) {
            reject(
                    new String(name, StandardCharsets.UTF_8),
                    "the key is not UTF-8 (base64 " + item.path("key").asText() + ")");
        }
    }

    private void consul(JsonValue key, JsonValue value, JsonValue flags, JsonValue namespace, JsonValue partition)
            throws IOException, InterruptedException {
        hasValues |= value.isText();
        consulScopes.add(Stream.of(namespace, partition)
                .map(name -> name.asText().isEmpty() ? "default" : name.asText())
                .toList());
        if (consulScopes.size() > 1) {
            throw new IOException(documents.place() + " is in a second namespace or partition of Consul."
                    + " Export each alone, and import it with its own --prefix");
        }
        if (flags.asText("0").equals("0")) {
            put(key.asText(), value);
        } else {
            reject(key.asText(), "its flags of Consul would be lost; if no program needs them, set them to 0");
        }
    }

    private void put(String key, JsonValue base64) throws InterruptedException {
        byte[] value = base64(key, "value", base64);
        if (value != null) {
            items.put(documents.place(), key, value, Map.of());
        }
    }

    private void own(JsonValue item) throws InterruptedException {
        hasValues = true;
        String key = item.path("key").asText();
        Map<String, Object> options = options(item);
        String problem = problem(item, options);
        if (problem != null) {
            reject(key, problem);
            return;
        }
        JsonValue op = item.path("op");
        JsonValue text = item.path("text");
        if (op.asText().equals("delete")) {
            items.put(documents.place(), key, (byte[]) null, options);
        } else if (text.isText()) {
            items.put(documents.place(), key, text.asText(), options);
        } else if (!isSet(op)) {
            // Plain text such as "test" can be valid base64 by accident. Exports have "op"; handwritten lines lack it.
            reject(key, "`value` is base64, and needs \"op\":\"put\". " + PLAIN_TEXT);
        } else {
            byte[] value = base64(key, "value", item.path("value"));
            if (value != null) {
                items.put(documents.place(), key, value, options);
            }
        }
    }

    /** The optional fields that an item sets, and all fields that are not known. */
    private static Map<String, Object> options(JsonValue item) {
        Map<String, Object> options = new LinkedHashMap<>(4);
        item.fields().forEach((field, value) -> {
            // The store accepts neither null nor `"absent": false`, which tools write for a field that is not set.
            boolean isOption =
                    switch (field) {
                        case "op", "key", "text", "value" -> false;
                        case "absent" -> isSet(value) && !value.toString().equals("false");
                        default -> isSet(value) || !OPTIONS.contains(field);
                    };
            if (isOption) {
                options.put(field, value);
            }
        });
        return options;
    }

    /** Validates one key's JSON object from {@code ashlar export}. Returns the error message, or null if valid. */
    private String problem(JsonValue item, Map<String, Object> options) {
        if (!item.isObject()) {
            return "not an object such as {\"key\":\"a\",\"text\":\"b\"}";
        }
        for (String field : options.keySet()) {
            if (!OPTIONS.contains(field)) {
                return "the field '" + ValuePreview.printable(field) + "' is not known";
            }
        }
        for (String field : STRINGS) {
            JsonValue value = item.path(field);
            if (isSet(value) && !value.isText()) {
                return "`" + field + "` must be a JSON string: put it in double quotes";
            }
        }
        if (options.containsKey("ttl")) {
            try {
                Durations.parseMs("`ttl`", item.path("ttl").asText(), Limits.TTL_MS_MIN, Limits.TTL_MS_MAX);
            } catch (ApiException invalid) {
                return ValuePreview.printable(String.valueOf(invalid.getMessage()));
            }
        }
        String op = isSet(item.path("op")) ? item.path("op").asText() : "put";
        if (!op.equals("put") && !op.equals("delete")) {
            return "`op` must be put or delete";
        }
        JsonValue text = item.path("text");
        JsonValue value = item.path("value");
        if (!item.path("key").isText() || (text.isText() == value.isText() && op.equals("put"))) {
            return "it needs `key`, and either `text` or `value` (base64)";
        }
        boolean hasValue = !text.asText().isEmpty() || !value.asText().isEmpty();
        if (op.equals("delete") && (hasValue || options.containsKey("ttl") || options.containsKey("content_type"))) {
            return "a delete takes no value, `ttl` or `content_type`";
        }
        return optionProblem(item, options);
    }

    /** Validates the optional fields as the store does, which would refuse the item only midway through the import. */
    private String optionProblem(JsonValue item, Map<String, Object> options) {
        if (options.get("content_type") instanceof JsonValue type
                && !type.asText().equals(validContentType)) {
            if (!CONTENT_TYPE.matcher(type.asText()).matches()) {
                return "`content_type` must have 1 to " + Limits.CONTENT_TYPE_BYTES_MAX + " printable ASCII characters";
            }
            validContentType = type.asText();
        }
        if (options.get("idempotency_key") instanceof JsonValue id) {
            int idBytes = id.asText().getBytes(StandardCharsets.UTF_8).length;
            if (idBytes == 0 || idBytes > Limits.IDEMPOTENCY_KEY_BYTES_MAX) {
                return "`idempotency_key` must have 1 to " + Limits.IDEMPOTENCY_KEY_BYTES_MAX + " bytes";
            }
        }
        boolean hasRevision = options.containsKey("revision");
        boolean hasAbsent = options.containsKey("absent");
        if (hasRevision && item.path("revision").asLong() < 1) {
            return "`revision` must be a whole number from 1, without quotes";
        }
        if (hasAbsent && !item.path("absent").asBoolean()) {
            return "`absent` must be true or false, without quotes";
        }
        return hasRevision && hasAbsent ? "`revision` and `absent` exclude each other" : null;
    }

    private static boolean isSet(JsonValue field) {
        return !field.equals(JsonValue.NOTHING) && !field.isNull();
    }

    /**
     * Decodes a base64 field of an input record. On failure, returns null and reports the record as invalid, which
     * fails the import unless {@code --skip} is given.
     */
    private byte[] base64(String key, String field, JsonValue text) {
        if (!text.isText() && !text.isNull() && !text.equals(JsonValue.NOTHING)) {
            // Reject non-strings before decoding: asText() would turn a JSON object into an empty string, and the
            // literals 8080 or true into text that happens to be valid base64.
            reject(key, "`" + field + "` must be a JSON string in base64. " + PLAIN_TEXT);
            return null;
        }
        byte[] bytes = StrictBase64.decode(text.asText()).orElse(null);
        if (bytes == null) {
            reject(key, "`" + field + "` must be base64 with padding. " + PLAIN_TEXT);
        }
        return bytes;
    }

    private void reject(String key, String why) {
        items.reject(documents.place(), key, why);
    }
}
