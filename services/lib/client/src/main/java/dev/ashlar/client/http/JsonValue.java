package dev.ashlar.client.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ControlCharacters;

/**
 * An immutable JSON value: a string, a number, true, false, null, an array or an object; or {@link #NOTHING} for a
 * missing field. Reading a value as another type gives the empty string, 0 or false, as reading a field that a newer or
 * older server omits does.
 *
 * <p>Only Jackson's streaming parser is used, which needs no reflection in a native image.
 */
public final class JsonValue implements Iterable<JsonValue> {
    /** A number as it was written: no digit is lost. */
    private record Digits(String text) {}

    /** The value of a missing field. */
    public static final JsonValue NOTHING = new JsonValue(Kind.NOTHING);

    private static final int DEPTH_MAX = 64;

    /**
     * Jackson's default limit for a string is several times the largest value in base64. The limits are not set here,
     * since a program may manage a Jackson from before 2.15, which has no such settings.
     */
    private static final JsonFactory PARSERS = new JsonFactory();

    private enum Kind {
        NOTHING
    }

    private final Object value;

    private JsonValue(Object value) {
        this.value = value;
    }

    /**
     * Parses one JSON value. Invalid JSON causes an {@link IOException}, which names the position of a syntax error.
     */
    public static JsonValue parse(byte[] json) throws IOException {
        // Given bytes, Jackson would guess the encoding, and accept some sequences that are not UTF-8.
        try {
            // The constructor copies less than a decoder, but replaces invalid bytes by U+FFFD, which is valid too.
            String text = new String(json, StandardCharsets.UTF_8);
            if (text.indexOf(0xfffd) >= 0) {
                text = StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(json))
                        .toString();
            }
            return parse(text);
        } catch (CharacterCodingException notText) {
            throw new IOException("it is not UTF-8");
        }
    }

    /** As {@link #parse(byte[])}, for a decoded text. */
    public static JsonValue parse(String json) throws IOException {
        try (JsonParser parser = PARSERS.createParser(json)) {
            parser.nextToken();
            JsonValue value = read(parser, 0);
            if (parser.nextToken() != null) {
                throw new IOException("it has more than one value");
            }
            return value;
        } catch (JsonParseException malformed) {
            // Jackson's message quotes the input, which may be a secret.
            throw new IOException(
                    "it is malformed near character " + (malformed.getLocation().getCharOffset() + 1));
        }
    }

    /** Reads the value that begins with the parser's current token. */
    private static JsonValue read(JsonParser parser, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("it has more than " + DEPTH_MAX + " levels");
        }
        if (!parser.hasCurrentToken()) {
            throw new IOException("it is empty");
        }
        return new JsonValue(
                switch (parser.currentToken()) {
                    case START_OBJECT -> readFields(parser, depth + 1);
                    case START_ARRAY -> readItems(parser, depth + 1);
                    case VALUE_STRING -> parser.getText();
                    case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
                    case VALUE_NULL -> null;
                    default -> new Digits(parser.getText());
                });
    }

    private static Map<String, JsonValue> readFields(JsonParser parser, int depth) throws IOException {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.getText();
            parser.nextToken();
            if (fields.put(name, read(parser, depth)) != null) {
                throw new IOException("the field " + name + " occurs twice");
            }
        }
        return fields;
    }

    private static List<JsonValue> readItems(JsonParser parser, int depth) throws IOException {
        List<JsonValue> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(read(parser, depth));
        }
        return items;
    }

    /**
     * Parses the body of a response. Throws {@code not_understood} if the body is not JSON, since the server is then
     * not an Ashlar server.
     */
    public static JsonValue of(Answer answer) {
        try {
            return parse(answer.body());
        } catch (IOException notJson) {
            throw notUnderstood(answer);
        }
    }

    /** The error for a response whose body is not what an Ashlar server sends. */
    public static AshlarException notUnderstood(Answer answer) {
        String start = new String(answer.body(), 0, Math.min(80, answer.body().length), StandardCharsets.UTF_8);
        return new AshlarException(
                "not_understood",
                answer.status(),
                answer.from() + " did not respond like an Ashlar server (status " + answer.status() + ", '"
                        + start.replaceAll("\\p{Cntrl}", " ") + "'). Is it the right address?");
    }

    /** The field with this name, or {@link #NOTHING}. */
    public JsonValue path(String field) {
        if (value instanceof Map<?, ?> fields && fields.get(field) instanceof JsonValue found) {
            return found;
        }
        return NOTHING;
    }

    public boolean has(String field) {
        return path(field) != NOTHING;
    }

    /** A text, or a number or boolean as it is written. */
    public String asText() {
        return asText("");
    }

    /** Like {@link #asText()}, but returns {@code otherwise} for null, a missing field, an array and an object. */
    public String asText(String otherwise) {
        return value instanceof String || value instanceof Boolean
                ? value.toString()
                : value instanceof Digits digits ? digits.text() : otherwise;
    }

    /** A whole number, or 0. */
    public long asLong() {
        try {
            return value instanceof Digits digits ? Long.parseLong(digits.text()) : 0;
        } catch (NumberFormatException tooLargeOrBroken) {
            return 0;
        }
    }

    public int asInt() {
        return (int) asLong();
    }

    public boolean asBoolean() {
        return value instanceof Boolean yes && yes;
    }

    public boolean isText() {
        return value instanceof String;
    }

    public boolean isNull() {
        return value == null;
    }

    public boolean isList() {
        return value instanceof List;
    }

    public boolean isObject() {
        return value instanceof Map;
    }

    /** The fields of an object in their order; empty for any other value. */
    @SuppressWarnings("unchecked")
    public Map<String, JsonValue> fields() {
        return value instanceof Map ? (Map<String, JsonValue>) value : Map.of();
    }

    /** The number of items of a list. */
    public int size() {
        return value instanceof List<?> items ? items.size() : 0;
    }

    /** The items of an array; empty for any other value. */
    @Override
    @SuppressWarnings("unchecked")
    public Iterator<JsonValue> iterator() {
        return value instanceof List ? ((List<JsonValue>) value).iterator() : new ArrayList<JsonValue>().iterator();
    }

    /** JSON on one line. */
    @Override
    public String toString() {
        return line(value);
    }

    /** Writes texts, numbers, booleans, null, collections and maps, and values that were read, as JSON on one line. */
    public static String line(Object value) {
        StringBuilder json = new StringBuilder();
        write(json, value);
        return json.toString();
    }

    /** An object from alternating names and values; null values are left out. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            if (namesAndValues[i + 1] != null) {
                object.put((String) namesAndValues[i], namesAndValues[i + 1]);
            }
        }
        return object;
    }

    private static void write(StringBuilder json, Object value) {
        if (value instanceof JsonValue read) {
            write(json, read.value);
        } else if (value instanceof String text) {
            quote(json, text);
        } else if (value instanceof Digits digits) {
            json.append(digits.text());
        } else if (value instanceof Map<?, ?> fields) {
            json.append('{');
            String comma = "";
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                json.append(comma);
                quote(json, (String) field.getKey());
                json.append(':');
                write(json, field.getValue());
                comma = ",";
            }
            json.append('}');
        } else if (value instanceof Collection<?> items) {
            json.append('[');
            String comma = "";
            for (Object item : items) {
                json.append(comma);
                write(json, item);
                comma = ",";
            }
            json.append(']');
        } else {
            json.append(value == Kind.NOTHING ? null : value);
        }
    }

    private static boolean needsEscape(char c) {
        return c == '"' || c == '\\' || ControlCharacters.contains(c);
    }

    private static void quote(StringBuilder json, String text) {
        int plain = 0;
        while (plain < text.length() && !needsEscape(text.charAt(plain))) {
            plain++;
        }
        json.append('"').append(text.substring(0, plain));
        for (int i = plain; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> json.append("\\\"");
                case '\\' -> json.append("\\\\");
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                case '\b' -> json.append("\\b");
                case '\f' -> json.append("\\f");
                default -> {
                    if (ControlCharacters.contains(c)) {
                        json.append("\\u").append(HexFormat.of().withUpperCase().toHexDigits(c));
                    } else {
                        json.append(c);
                    }
                }
            }
        }
        json.append('"');
    }
}
