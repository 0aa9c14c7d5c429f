package dev.ashlar.client.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads JSON (RFC 8259) from UTF-8, strictly, with at most 64 levels. One thread, one document.
 *
 * <p>Jackson's streaming parser is not used, since loading it adds a quarter to the CPU time of {@code ashlar put} on a
 * JVM, with or without the AOT cache.
 */
final class JsonReader {
    private static final int DEPTH_MAX = 64;

    private final String json;
    private int at;

    JsonReader(byte[] bytes) throws IOException {
        try {
            json = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notText) {
            throw new IOException("it is not UTF-8");
        }
    }

    JsonValue document() throws IOException {
        JsonValue value = value(0);
        blanks();
        if (at < json.length()) {
            throw wrong("the end");
        }
        return value;
    }

    private JsonValue value(int depth) throws IOException {
        blanks();
        if (depth > DEPTH_MAX) {
            throw new IOException("it has more than " + DEPTH_MAX + " levels");
        }
        char first = at < json.length() ? json.charAt(at) : ' ';
        return switch (first) {
            case '{' -> new JsonValue(object(depth + 1));
            case '[' -> new JsonValue(list(depth + 1));
            case '"' -> new JsonValue(text());
            case 't' -> word("true", Boolean.TRUE);
            case 'f' -> word("false", Boolean.FALSE);
            case 'n' -> word("null", null);
            default -> new JsonValue(new JsonValue.Digits(number()));
        };
    }

    private Map<String, JsonValue> object(int depth) throws IOException {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        at++;
        if (takes('}')) {
            return fields;
        }
        do {
            blanks();
            if (at >= json.length() || json.charAt(at) != '"') {
                throw wrong("the name of a field");
            }
            String name = text();
            if (!takes(':')) {
                throw wrong("':'");
            }
            if (fields.put(name, value(depth)) != null) {
                throw new IOException("the field " + name + " occurs twice");
            }
        } while (takes(','));
        if (!takes('}')) {
            throw wrong("',' or '}'");
        }
        return fields;
    }

    private List<JsonValue> list(int depth) throws IOException {
        List<JsonValue> items = new ArrayList<>();
        at++;
        if (takes(']')) {
            return items;
        }
        do {
            items.add(value(depth));
        } while (takes(','));
        if (!takes(']')) {
            throw wrong("',' or ']'");
        }
        return items;
    }

    private JsonValue word(String word, Object value) throws IOException {
        if (!json.startsWith(word, at)) {
            throw wrong("a value");
        }
        at += word.length();
        return new JsonValue(value);
    }

    private String number() throws IOException {
        int start = at;
        takesHere('-');
        if (!takesHere('0')) {
            digits();
        }
        if (takesHere('.')) {
            digits();
        }
        if (takesHere('e') || takesHere('E')) {
            if (!takesHere('+')) {
                takesHere('-');
            }
            digits();
        }
        return json.substring(start, at);
    }

    private void digits() throws IOException {
        int start = at;
        while (at < json.length() && json.charAt(at) >= '0' && json.charAt(at) <= '9') {
            at++;
        }
        if (at == start) {
            throw wrong("a value");
        }
    }

    private String text() throws IOException {
        int start = ++at;
        int end = start;
        while (end < json.length() && json.charAt(end) != '"' && json.charAt(end) != '\\' && json.charAt(end) >= ' ') {
            end++;
        }
        StringBuilder text = new StringBuilder(json.substring(start, end));
        at = end;
        while (at < json.length()) {
            char c = json.charAt(at++);
            if (c == '"') {
                return text.toString();
            }
            if (c < ' ') {
                at--;
                throw wrong("a text without control characters");
            }
            text.append(c == '\\' ? escaped() : c);
        }
        throw wrong("'\"'");
    }

    private char escaped() throws IOException {
        char c = at < json.length() ? json.charAt(at++) : ' ';
        return switch (c) {
            case '"', '\\', '/' -> c;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> unicode();
            default -> throw wrong("an escape");
        };
    }

    private char unicode() throws IOException {
        int code = 0;
        for (int i = 0; i < 4; i++) {
            int digit = at < json.length() ? Character.digit(json.charAt(at), 16) : -1;
            // Character.digit takes the digits of all scripts.
            if (digit < 0 || json.charAt(at) > 'f') {
                throw wrong("four hexadecimal digits");
            }
            code = code * 16 + digit;
            at++;
        }
        return (char) code;
    }

    private boolean takes(char c) {
        blanks();
        return takesHere(c);
    }

    private boolean takesHere(char c) {
        boolean there = at < json.length() && json.charAt(at) == c;
        at += there ? 1 : 0;
        return there;
    }

    private void blanks() {
        while (at < json.length() && " \n\r\t".indexOf(json.charAt(at)) >= 0) {
            at++;
        }
    }

    private IOException wrong(String expected) {
        return new IOException(expected + " is missing at character " + (at + 1));
    }
}
