package dev.ashlar.cli.output;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

import dev.ashlar.common.error.MessageStream;

/**
 * Formats a value for a table cell: text is truncated, and other data is shown as "(binary)". Control characters never
 * reach the terminal.
 */
public final class ValuePreview {
    private static final int CHARS_MAX = 48;
    private static final int CODE_POINTS_MAX = 4_096;
    private static final String BINARY = "(binary)";

    private ValuePreview() {}

    public static String of(byte[] value) {
        String text = text(value);
        if (text == null) {
            return BINARY;
        }
        // Escaping never shortens a text, and a character has at most two chars.
        return shorten(MessageStream.escaped(text.substring(0, Math.min(text.length(), 2 * CHARS_MAX + 1))));
    }

    /** Formats a value as escaped text, or as "(binary)", without shortening it to the width of a table cell. */
    public static String whole(byte[] value) {
        String text = text(value);
        return text == null ? BINARY : printable(text);
    }

    public static boolean isText(byte[] value) {
        return text(value) != null;
    }

    /** Decodes a value as UTF-8; null if it is not valid UTF-8. */
    public static String text(byte[] value) {
        // The constructor is much faster than a decoder, and puts U+FFFD in the place of invalid bytes.
        String lenient = new String(value, StandardCharsets.UTF_8);
        if (lenient.indexOf('\uFFFD') < 0) {
            return lenient;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
        } catch (CharacterCodingException notText) {
            return null;
        }
    }

    /** Escapes the control characters of a text, and truncates it if it is very long. */
    public static String printable(String text) {
        boolean isLong = text.codePointCount(0, text.length()) > CODE_POINTS_MAX;
        return MessageStream.escaped(isLong ? text.substring(0, text.offsetByCodePoints(0, CODE_POINTS_MAX)) : text);
    }

    private static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= CHARS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, CHARS_MAX - 1)) + "…";
    }
}
