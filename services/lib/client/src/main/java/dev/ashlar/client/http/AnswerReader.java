package dev.ashlar.client.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Reads one HTTP/1.1 response (RFC 9112). A connection that ends too early is an {@link IOException}. */
final class AnswerReader {
    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final int HEADERS_MAX = 1_000;
    /**
     * Error message for a response that is not HTTP, worded like that of the JDK's client. A server that expects TLS
     * responds with other bytes, or not at all.
     */
    private static final String NO_HTTP = "the header received no bytes of HTTP";

    /**
     * Header filter that accepts every header. It is a class because linking a lambda costs a short-lived process more
     * time than reading the response.
     */
    private static final class All implements BiPredicate<String, String> {
        @Override
        public boolean test(String name, String value) {
            return true;
        }
    }

    private final InputStream in;
    private boolean begun;

    AnswerReader(InputStream in) {
        this.in = in;
    }

    Answer read(URI from, Call call) throws IOException {
        int status = status();
        Map<String, List<String>> headers = headers();
        while (status < 200) {
            status = status();
            headers = headers();
        }
        boolean empty = status == 204 || status == 304 || call.method().equals("HEAD");
        byte[] body = empty ? new byte[0] : body(headers);
        return new Answer(from, status, HttpHeaders.of(headers, new All()), body);
    }

    private int status() throws IOException {
        String line = line();
        if (!line.startsWith("HTTP/1.") || line.length() < 12) {
            throw new IOException(NO_HTTP);
        }
        begun = true;
        try {
            return Integer.parseInt(line.substring(9, 12));
        } catch (NumberFormatException notHttp) {
            throw new IOException("the status cannot be read: " + line);
        }
    }

    private Map<String, List<String>> headers() throws IOException {
        Map<String, List<String>> headers = new TreeMap<>();
        for (int i = 0; i < HEADERS_MAX; i++) {
            String line = line();
            if (line.isEmpty()) {
                return headers;
            }
            int colon = line.indexOf(':');
            if (colon < 1) {
                throw new IOException("a header cannot be read: " + line);
            }
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            List<String> values = headers.get(name);
            if (values == null) {
                values = new ArrayList<>();
                headers.put(name, values);
            }
            values.add(line.substring(colon + 1).strip());
        }
        throw new IOException("there are more than " + HEADERS_MAX + " headers");
    }

    private byte[] body(Map<String, List<String>> headers) throws IOException {
        if (first(headers, "transfer-encoding").toLowerCase(Locale.ROOT).endsWith("chunked")) {
            return chunks();
        }
        requireOneLength(headers.getOrDefault("content-length", List.of()));
        String length = first(headers, "content-length");
        return length.isEmpty() ? in.readAllBytes() : exactly(number(length, 10));
    }

    /** Throws if the Content-Length headers differ, since the end of the body is then unknown (RFC 9112, 6.3). */
    static void requireOneLength(List<String> contentLengths) throws IOException {
        for (String length : contentLengths) {
            if (!length.equals(contentLengths.get(0))) {
                throw new IOException("the response has different Content-Lengths: " + contentLengths);
            }
        }
    }

    private byte[] chunks() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (true) {
            String line = line();
            int semicolon = line.indexOf(';');
            int length = number((semicolon < 0 ? line : line.substring(0, semicolon)).strip(), 16);
            if (length == 0) {
                var unused = headers();
                return body.toByteArray();
            }
            body.write(exactly(length));
            if (!line().isEmpty()) {
                throw new IOException("a chunk is longer than it says");
            }
        }
    }

    private byte[] exactly(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("the connection ended after " + bytes.length + " of " + length + " bytes");
        }
        return bytes;
    }

    private static int number(String text, int radix) throws IOException {
        try {
            int number = Integer.parseInt(text, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Reported below, like a negative number.
        }
        throw new IOException("a length cannot be read: " + text);
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(64);
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new IOException(begun ? "the connection ended in the middle of the response" : NO_HTTP);
            }
            if (line.size() > LINE_BYTES_MAX) {
                throw new IOException("a line of the header is too long");
            }
            line.write(b);
        }
        String text = line.toString(StandardCharsets.ISO_8859_1);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    private static String first(Map<String, List<String>> headers, String name) {
        List<String> values = headers.get(name);
        return values == null ? "" : values.get(0);
    }
}
