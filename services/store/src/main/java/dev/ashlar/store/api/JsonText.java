package dev.ashlar.store.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import dev.ashlar.common.error.ErrorCode;

/** Builds the JSON of responses with Jackson's generator, which needs no reflection. Thread-safe. */
public final class JsonText {
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .characterEscapes(new Escapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .rootValueSeparator((SerializableString) null)
            .build();

    /** Callback that writes JSON fields or values to a Jackson generator. */
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private JsonText() {}

    /** Builds a response body: one JSON object with the given fields, followed by a line feed. */
    public static String object(Content fields) {
        StringBuilder out = new StringBuilder(128);
        appendObject(out, fields);
        return out.append('\n').toString();
    }

    /** Returns JSON fields without the enclosing braces, for insertion into the body of an error response. */
    public static String members(Content fields) {
        StringBuilder out = new StringBuilder();
        appendObject(out, fields);
        return out.substring(1, out.length() - 1);
    }

    public static void appendObject(StringBuilder out, Content fields) {
        append(out, json -> {
            json.writeStartObject();
            fields.writeTo(json);
            json.writeEndObject();
        });
    }

    /**
     * Runs the callback {@code values} with a Jackson generator that appends to {@code out}. The callback writes its
     * own separators between top-level values, such as NDJSON's line feeds. Output is buffered until the callback
     * flushes or returns.
     */
    public static void append(StringBuilder out, Content values) {
        try (JsonGenerator json = FACTORY.createGenerator(new BuilderWriter(out))) {
            values.writeTo(json);
        } catch (IOException bug) {
            throw new UncheckedIOException(bug);
        }
    }

    /**
     * Writes an error's {@code code} and {@code detail} as JSON fields. Used inside a batch or streamed response, where
     * an individual failure cannot be reported by the HTTP status.
     */
    public static void error(JsonGenerator json, ErrorCode code, String detail) throws IOException {
        json.writeStringField("code", code.code());
        json.writeStringField("detail", detail);
    }

    /**
     * Defines how JSON responses escape characters. Overrides Jackson's defaults, so that clients get the same bytes
     * from every release. U+2028 and U+2029 are escaped because some clients treat them as line breaks.
     */
    private static final class Escapes extends CharacterEscapes {
        private static final SerializableString LINE_SEPARATOR = new SerializedString("\\u2028");
        private static final SerializableString PARAGRAPH_SEPARATOR = new SerializedString("\\u2029");

        private final int[] ascii = standardAsciiEscapesForJSON();

        Escapes() {
            ascii['\b'] = ESCAPE_STANDARD;
            ascii['\f'] = ESCAPE_STANDARD;
            ascii[0x7f] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public SerializableString getEscapeSequence(int character) {
            return switch (character) {
                case 0x2028 -> LINE_SEPARATOR;
                case 0x2029 -> PARAGRAPH_SEPARATOR;
                default -> null;
            };
        }
    }

    /** A writer that appends to the caller's builder, which {@link java.io.StringWriter} cannot. */
    private static final class BuilderWriter extends Writer {
        private final StringBuilder out;

        BuilderWriter(StringBuilder out) {
            this.out = out;
        }

        @Override
        public void write(char[] characters, int offset, int length) {
            out.append(characters, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
