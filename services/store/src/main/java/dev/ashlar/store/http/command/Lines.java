package dev.ashlar.store.http.command;

import java.util.Arrays;
import java.util.function.Consumer;

import io.vertx.core.buffer.Buffer;

/**
 * Cuts what comes in pieces into lines and counts them; holds one unfinished line of at most {@code lineBytesMax}
 * bytes. One thread.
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
     * Gives every line that is whole now, without its end. False when a line is too long; nothing more may come then.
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

    /** The last line need not have an end. */
    void end(Consumer<byte[]> line) {
        int length = size > 0 && rest[size - 1] == '\r' ? size - 1 : size;
        size = 0;
        if (length > 0) {
            line.accept(Arrays.copyOf(rest, length));
        }
        number++;
    }

    /** The number of the line that is being given or held, from 1; those that are empty count. */
    long number() {
        return number;
    }

    /** What there is of the line that is too long; it is forgotten. */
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
