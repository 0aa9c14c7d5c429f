package dev.ashlar.store.http.command;

import java.util.Arrays;
import java.util.function.Consumer;

import io.vertx.core.buffer.Buffer;

/**
 * Splits a stream of chunks into numbered lines. Buffers one incomplete line of at most {@code lineBytesMax} bytes. Not
 * thread-safe.
 */
final class Lines {
    private final int lineBytesMax;
    private byte[] rest = new byte[256];
    private int size;
    private long number = 1;

    Lines(int lineBytesMax) {
        this.lineBytesMax = lineBytesMax;
    }

    /**
     * Passes each complete line to the consumer, without its line break. Returns false if a line is too long; the
     * caller must then pass no further chunk.
     */
    boolean take(Buffer piece, Consumer<byte[]> line) {
        byte[] bytes = piece.getBytes();
        int from = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                if (!hold(bytes, from, i - from)) {
                    return false;
                }
                end(line);
                from = i + 1;
            }
        }
        return hold(bytes, from, bytes.length - from);
    }

    /** Ends the current line. Call at the end of the stream too, since the last line may lack a line break. */
    void end(Consumer<byte[]> line) {
        int length = size > 0 && rest[size - 1] == '\r' ? size - 1 : size;
        size = 0;
        if (length > 0) {
            line.accept(Arrays.copyOf(rest, length));
        }
        number++;
    }

    /** The number of the current line, from 1. Empty lines count. */
    long number() {
        return number;
    }

    /**
     * Takes the start of an NDJSON line that exceeded {@code lineBytesMax} out of the buffer, so that the caller can
     * name the line's key in its error response.
     */
    byte[] cutOff() {
        byte[] beginning = Arrays.copyOf(rest, size);
        size = 0;
        return beginning;
    }

    private boolean hold(byte[] bytes, int from, int length) {
        if (size + length > lineBytesMax) {
            return false;
        }
        if (size + length > rest.length) {
            rest = Arrays.copyOf(rest, Math.max(size + length, Math.min(lineBytesMax, rest.length * 2)));
        }
        System.arraycopy(bytes, from, rest, size, length);
        size += length;
        return true;
    }
}
