package dev.ashlar.cli.bulk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import org.apache.commons.io.IOUtils;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Splits an export file into one JSON document per key. The input can be JSON Lines, a JSON array, or the output of
 * {@code etcdctl get -w json}. Holds only one document in memory at a time. Not thread-safe.
 */
final class Documents {
    /** The top-level structure of the input: JSON lines, a JSON array, or etcdctl's output. */
    enum Form {
        LINES,
        LIST,
        ETCD
    }

    private static final int DOCUMENT_BYTES_MAX = 16 << 20;
    private static final int PEEK_CHARS = 4096;

    private static final String BLANKS_AND_COMMENTS = "(?:\\s++|//[^\\r\\n]*+|/\\*.*?\\*/)*+";

    private final LineReader in;
    private final Form form;
    /** The parser of the whole input; null for JSON Lines, where an invalid line does not end the reading. */
    private final JsonParser parser;
    /** Position of the JSON document read last, from 1: its line number in JSON Lines, otherwise its array index. */
    private long number;

    private long linesRead;
    private boolean ended;
    /** The number of keys according to the field {@code count} in etcdctl's JSON output. */
    private String count = "0";
    /**
     * Whether input that looked like etcdctl's JSON output has a top-level field that etcdctl never writes. If such
     * input also has no keys, it is rejected as an unknown format instead of being taken for an empty export.
     */
    private boolean hasForeignFields;

    Documents(InputStream bytes) throws IOException {
        this.in = new LineReader(new UnicodeReader(bytes));
        char[] peeked = new char[PEEK_CHARS];
        String start = new String(peeked, 0, IOUtils.read(in, peeked));
        in.unread(start);
        this.form = formOf(start);
        this.parser = form == Form.LINES ? null : JsonTree.JSON.createParser(in);
    }

    Form form() {
        return form;
    }

    private static Form formOf(String start) throws IOException {
        if (start.indexOf('\0') >= 0) {
            throw ImportSource.unknownFormat();
        }
        if (start.matches("(?s)" + BLANKS_AND_COMMENTS + "\\[" + BLANKS_AND_COMMENTS + "([{\\]].*)?")) {
            return Form.LIST;
        }
        return start.matches("(?s)" + BLANKS_AND_COMMENTS + "\\{\\s*\"(header|kvs|count|more)\"\\s*:.*")
                ? Form.ETCD
                : Form.LINES;
    }

    /** Describes where the JSON document read last is in the input, such as "line 3", for error messages. */
    String place() {
        return (form == Form.LINES ? "line " : "item ") + number;
    }

    /** Whether JSON Lines input ended without a newline after the line just read, which may thus be truncated. */
    boolean endedWithinLine() {
        return form == Form.LINES && ended;
    }

    /** Returns the next JSON document, or null at the end of the input. Throws if a JSON array is truncated. */
    String next() throws IOException {
        if (ended) {
            return null;
        }
        if (form == Form.LINES) {
            return line();
        }
        try {
            return item();
        } catch (JsonProcessingException invalid) {
            throw endsEarly(invalid) ? cutShort() : JsonTree.invalid(parser, invalid);
        }
    }

    /** Reads the next item of a JSON array, or of etcdctl's array {@code kvs}. Returns null after the last one. */
    private String item() throws IOException {
        boolean inArray = true;
        if (number == 0) {
            parser.nextToken();
            inArray = form == Form.LIST || etcdFields();
        }
        if (inArray && parser.nextToken() != JsonToken.END_ARRAY) {
            number++;
            return copy(parser);
        }
        if (inArray && form == Form.ETCD && etcdFields()) {
            throw ImportSource.unknownFormat();
        }
        ended = true;
        if (parser.nextToken() != null) {
            throw new IOException("more text follows the end of the export; import one export at a time");
        }
        if (number == 0 && hasForeignFields) {
            throw ImportSource.unknownFormat();
        }
        if (number == 0 && !count.equals("0")) {
            throw new IOException("it has a count of keys, but no keys; export again without --count-only");
        }
        return null;
    }

    /** Returns the value that begins at the parser's token, without its comments and trailing commas. */
    private String copy(JsonParser from) throws IOException {
        ByteArrayOutputStream item = new ByteArrayOutputStream();
        try (JsonGenerator copy = JsonTree.JSON.createGenerator(item)) {
            copy.copyCurrentEventExact(from);
            while (!copy.getOutputContext().inRoot()) {
                checkSize(item.size());
                from.nextToken();
                copy.copyCurrentEventExact(from);
            }
        }
        return item.toString(StandardCharsets.UTF_8);
    }

    /**
     * Reads the top-level fields of etcdctl's JSON output. Returns true on reaching the array {@code kvs}, and false on
     * reaching the end of the object.
     */
    private boolean etcdFields() throws IOException {
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("kvs")) {
                return true;
            }
            switch (name) {
                case "header", "kvs" -> {}
                case "count" -> count = parser.getText();
                case "more" -> {
                    if (parser.getText().equals("true")) {
                        throw new IOException("the export was cut short: etcd has more keys (\"more\":true)."
                                + " Export again without --limit");
                    }
                }
                default -> hasForeignFields = true;
            }
            parser.skipChildren();
        }
        return false;
    }

    /**
     * Reads the next record of JSON Lines input: a non-blank line, or a JSON object that is pretty-printed over several
     * lines. Returns null at the end of the input.
     */
    private String line() throws IOException {
        while (!ended) {
            number = ++linesRead;
            String text = in.line(DOCUMENT_BYTES_MAX);
            checkSize(text.length());
            ended = in.endedWithinLine();
            if (text.strip().equals("{")) {
                return prettyPrinted();
            }
            if (!text.isBlank()) {
                return text;
            }
        }
        return null;
    }

    /** Reads the rest of an object whose first line has only its opening brace. */
    private String prettyPrinted() throws IOException {
        in.unread("{");
        try (JsonParser object = JsonTree.JSON.createParser(in).disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)) {
            object.nextToken();
            String document = copy(object);
            linesRead += object.currentLocation().getLineNr() - 1;
            StringWriter readAhead = new StringWriter();
            object.releaseBuffered(readAhead);
            in.unread(readAhead.toString());
            return document;
        } catch (JsonProcessingException invalid) {
            throw endsEarly(invalid)
                    ? cutShort()
                    : new IOException("the object that begins on " + place() + " is not valid JSON", invalid);
        }
    }

    private static boolean endsEarly(JsonProcessingException invalid) {
        return invalid.getOriginalMessage().contains("end-of-input");
    }

    private IOException cutShort() {
        return new IOException(
                "it ends " + (number == 0 ? "before the first item" : "at " + place()) + ": the export was cut short");
    }

    private void checkSize(int size) throws IOException {
        if (size > DOCUMENT_BYTES_MAX) {
            throw new IOException(place() + " is longer than any value can be");
        }
    }
}
