package dev.ashlar.cli.bulk;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Cuts a stream into documents of JSON without reading it as a whole: lines, the items of a list, or the {@code kvs} of
 * {@code etcdctl get -w json}. One thread; memory: one document.
 */
final class Documents {
    /** What the stream is. */
    enum Form {
        LINES,
        LIST,
        ETCD
    }

    private static final int DOCUMENT_BYTES_MAX = 16 << 20;
    private static final int PEEK_BYTES = 256;

    private final InputStream in;
    private final Form form;
    private long number;
    private boolean ended;

    Documents(InputStream from) throws IOException {
        this.in = new BufferedInputStream(from, 1 << 16);
        refuseOtherEncodings();
        this.form = detect();
        if (form == Form.LIST) {
            expect('[');
        } else if (form == Form.ETCD) {
            ended = !findKvs();
        }
    }

    Form form() {
        return form;
    }

    private Form detect() throws IOException {
        in.mark(PEEK_BYTES);
        String start = new String(in.readNBytes(PEEK_BYTES), StandardCharsets.ISO_8859_1).strip();
        in.reset();
        if (start.startsWith("ASHLARBK")) {
            throw new IOException("this is a backup, which `ashlar restore` puts into an empty cluster");
        }
        if (start.startsWith("[")) {
            return Form.LIST;
        }
        return start.matches("(?s)\\{\\s*\"(header|kvs)\"\\s*:.*") ? Form.ETCD : Form.LINES;
    }

    /** Where the last document stands. */
    String place() {
        return (form == Form.LINES ? "line " : "item ") + number;
    }

    /** The next document, null at the end; an {@link IOException} when the stream ends inside of one. */
    byte[] next() throws IOException {
        if (form == Form.LINES) {
            return line();
        }
        if (ended) {
            return null;
        }
        number++;
        int first = solid();
        if (first == ',' && number > 1) {
            first = solid();
        } else if (first != ']' && number > 1) {
            throw new IOException("the list does not go on as one after item " + (number - 1));
        }
        if (first == ']') {
            ended = true;
            return null;
        }
        return value(first);
    }

    private void refuseOtherEncodings() throws IOException {
        in.mark(4);
        byte[] first = in.readNBytes(4);
        in.reset();
        boolean marked = first.length >= 2 && (first[0] & first[1] & 0xff) == 0xfe && (first[0] ^ first[1]) != 0;
        boolean wide = false;
        for (byte b : first) {
            wide |= b == 0;
        }
        if (marked || wide) {
            throw new IOException("it is UTF-16, as PowerShell's > writes it. Make it UTF-8: iconv -f UTF-16 -t UTF-8");
        }
        if (first.length >= 3 && (first[0] & 0xff) == 0xef && (first[1] & 0xff) == 0xbb && (first[2] & 0xff) == 0xbf) {
            in.skipNBytes(3);
        }
    }

    private byte[] line() throws IOException {
        while (true) {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            int b = in.read();
            if (b < 0) {
                return null;
            }
            number++;
            for (; b >= 0 && b != '\n'; b = in.read()) {
                add(line, b);
            }
            if (!line.toString(StandardCharsets.ISO_8859_1).isBlank()) {
                return line.toByteArray();
            }
        }
    }

    /** One value that begins with this byte, to its end. */
    private byte[] value(int first) throws IOException {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        int depth = 0;
        boolean text = false;
        for (int b = first; ; b = in.read()) {
            if (b < 0) {
                throw new IOException("it ends within item " + number + ": the export was cut short");
            }
            add(value, b);
            if (text) {
                if (b == '\\') {
                    add(value, in.read());
                }
                text = b != '"';
            } else if (b == '"') {
                text = true;
            } else if (b == '{' || b == '[') {
                depth++;
            } else if (b == '}' || b == ']') {
                depth--;
            }
            if (!text && depth <= 0) {
                return value.toByteArray();
            }
        }
    }

    /** Goes to the first item of the list {@code kvs}; false when there is none, as of an empty etcd. */
    private boolean findKvs() throws IOException {
        expect('{');
        while (true) {
            int first = solid();
            if (first == '}') {
                return false;
            }
            String name = new String(value(first == ',' ? solid() : first), StandardCharsets.UTF_8);
            expect(':');
            int begin = solid();
            if (name.equals("\"kvs\"") && begin == '[') {
                return true;
            }
            skip(begin);
        }
    }

    private void skip(int first) throws IOException {
        if (first == '{' || first == '[' || first == '"') {
            var unused = value(first);
            return;
        }
        in.mark(1);
        for (int b = in.read(); b >= 0 && b != ',' && b != '}'; b = in.read()) {
            in.mark(1);
        }
        in.reset();
    }

    private void expect(char wanted) throws IOException {
        int b = solid();
        if (b != wanted) {
            throw new IOException("'" + wanted + "' is missing");
        }
    }

    private int solid() throws IOException {
        int b = in.read();
        while (b == ' ' || b == '\n' || b == '\r' || b == '\t') {
            b = in.read();
        }
        if (b < 0) {
            throw new IOException("it ends after item " + Math.max(0, number - 1) + ": the export was cut short");
        }
        return b;
    }

    private void add(ByteArrayOutputStream to, int b) throws IOException {
        if (to.size() > DOCUMENT_BYTES_MAX) {
            throw new IOException(place() + " is longer than any value can be");
        }
        to.write(b);
    }
}
