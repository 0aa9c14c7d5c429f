package dev.ashlar.client.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

/**
 * One response of {@code GET /v1/kv}. It is read without a tree of JSON values, since it has up to 10,000 keys.
 *
 * @param count the number of keys that the store has counted instead of sending them
 * @param cursor empty on the last page
 * @param omits whether the store has left out a key
 */
public record KeyPage(List<Key> keys, long count, String cursor, boolean isSnapshot, boolean omits) {
    /**
     * A listed key.
     *
     * @param value empty in a list without values
     * @param expiresInMs the time until the key expires by its TTL or its lease; -1 if it has neither
     */
    @SuppressWarnings("ArrayRecordComponent") // Keys are never compared.
    public record Key(
            String name, byte[] value, long revision, String contentType, long expiresInMs, boolean isLeased) {
        public boolean hasValue() {
            return value != NO_VALUE;
        }

        public boolean expires() {
            return expiresInMs >= 0;
        }
    }

    private static final JsonFactory JSON = new JsonFactory();
    private static final byte[] NO_VALUE = {};

    /** Throws {@code not_understood} unless the body is a JSON object with {@code items}. */
    public static KeyPage of(Answer response) {
        try (JsonParser json = JSON.createParser(response.body())) {
            List<Key> keys = null;
            long count = 0;
            String cursor = "";
            boolean isSnapshot = false;
            boolean omits = false;
            json.nextToken();
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                json.nextToken();
                switch (field) {
                    case "items" -> keys = keys(json);
                    case "count" -> count = json.getLongValue();
                    case "cursor" -> cursor = json.getValueAsString("");
                    case "snapshot" -> isSnapshot = json.getBooleanValue();
                    case "omitted" -> omits = json.getBooleanValue();
                    default -> json.skipChildren();
                }
            }
            if (keys == null || json.nextToken() != null) {
                throw JsonValue.notUnderstood(response);
            }
            return new KeyPage(keys, count, cursor, isSnapshot, omits);
        } catch (IOException malformed) {
            throw JsonValue.notUnderstood(response);
        }
    }

    private static List<Key> keys(JsonParser json) throws IOException {
        List<Key> keys = new ArrayList<>();
        while (json.nextToken() == JsonToken.START_OBJECT) {
            keys.add(key(json));
        }
        if (!json.hasToken(JsonToken.END_ARRAY)) {
            throw new IOException("the items are no array of objects");
        }
        return keys;
    }

    private static Key key(JsonParser json) throws IOException {
        String name = "";
        byte[] value = NO_VALUE;
        long revision = 0;
        String contentType = "";
        long expiresInMs = -1;
        boolean isLeased = false;
        for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
            json.nextToken();
            switch (field) {
                case "key" -> name = json.getText();
                case "value" -> value = json.getBinaryValue();
                case "revision" -> revision = json.getLongValue();
                case "content_type" -> contentType = json.getText();
                case "expires_in_ms" -> expiresInMs = json.getLongValue();
                case "lease_expires_in_ms" -> {
                    expiresInMs = json.getLongValue();
                    isLeased = true;
                }
                default -> json.skipChildren();
            }
        }
        return new Key(name, value, revision, contentType, expiresInMs, isLeased);
    }
}
