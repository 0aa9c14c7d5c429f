package dev.ashlar.store.http.scan;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

import io.vertx.core.buffer.Buffer;

/**
 * The response body for one page of a key listing, produced in chunks while it is sent. A large value is base64-encoded
 * only when its chunk is sent. So a large page is never in memory twice, and the event loop does little work at a time.
 * Not thread-safe.
 */
final class PageText {
    static final int PIECE_BYTES = 64 << 10;

    /**
     * Size in bytes from which a value is kept raw and base64-encoded only while it is sent. Shorter values are cheaper
     * to encode at once.
     */
    private static final int OWN_PART_BYTES_MIN = 1 << 10;

    /**
     * Number of buffered characters at which the text is encoded into a byte array and the buffer is cleared. This
     * keeps arrays small: a GraalVM native executable maps new memory for each array above 128 KiB.
     */
    private static final int TEXT_CHARS_MAX = 16 << 10;

    /** A segment of the response body: bytes to send unchanged, or a stored value to base64-encode when sent. */
    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    private record Part(byte[] bytes, boolean base64) {
        int length() {
            return base64 ? (bytes.length + 2) / 3 * 4 : bytes.length;
        }
    }

    private final List<Part> parts = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private int part;
    private int at;

    /** Wraps an already serialized page of scan results, so that it can be sent in chunks. */
    static PageText of(byte[] bytes) {
        PageText page = new PageText();
        page.parts.add(new Part(bytes, false));
        return page;
    }

    /** The builder to which the caller appends the JSON of the listed keys. Every call returns the same instance. */
    StringBuilder text() {
        return text;
    }

    /**
     * Encodes the buffered text as UTF-8 and clears the buffer, if it has reached its size threshold. Must be called
     * after each listed key, since encoding at that boundary cannot split a surrogate pair.
     */
    void endItem() {
        if (text.length() >= TEXT_CHARS_MAX) {
            endOfText();
        }
    }

    /** Appends a value as base64, without quotes. */
    void value(byte[] value) {
        if (value.length < OWN_PART_BYTES_MIN) {
            text.append(Base64.getEncoder().encodeToString(value));
        } else {
            endOfText();
            parts.add(new Part(value, true));
        }
    }

    /** Flushes the buffered text, so that the response body is ready to send. Nothing may be appended afterwards. */
    PageText end() {
        endOfText();
        return this;
    }

    private void endOfText() {
        if (!text.isEmpty()) {
            parts.add(new Part(text.toString().getBytes(StandardCharsets.UTF_8), false));
            text.setLength(0);
        }
    }

    /** The length of the encoded page, in bytes. */
    long length() {
        return parts.stream().mapToLong(Part::length).sum();
    }

    boolean hasNext() {
        return part < parts.size();
    }

    /**
     * Returns the next chunk of the response body, of at most {@link #PIECE_BYTES} bytes. All chunks but the last are
     * close to that size.
     */
    Buffer next() {
        Buffer piece = Buffer.buffer(PIECE_BYTES);
        while (hasNext()) {
            Part now = parts.get(part);
            int room = PIECE_BYTES - piece.length();
            // Base64 encodes groups of three bytes, so a value may be split only at a multiple of three.
            int step = now.base64() ? room / 4 * 3 : room;
            if (step == 0) {
                break;
            }
            int to = Math.min(now.bytes().length, at + step);
            if (now.base64()) {
                piece.appendBytes(Base64.getEncoder().encode(Arrays.copyOfRange(now.bytes(), at, to)));
            } else {
                piece.appendBytes(now.bytes(), at, to - at);
            }
            at = to;
            if (at == now.bytes().length) {
                parts.set(part++, GONE);
                at = 0;
            }
        }
        return piece;
    }

    private static final Part GONE = new Part(new byte[0], false);
}
