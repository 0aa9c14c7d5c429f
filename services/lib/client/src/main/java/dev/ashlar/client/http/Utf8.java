package dev.ashlar.client.http;

import java.nio.charset.StandardCharsets;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Strict UTF-8 encoding. Java encodes an unpaired surrogate as a question mark, so two different keys would become one.
 */
public final class Utf8 {
    private Utf8() {}

    /** The bytes of a text; {@code invalid_argument} when it is no valid Unicode. */
    public static byte[] bytes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (i + 1 == text.length() || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
                    throw AshlarException.notSent(
                            ErrorCode.INVALID_ARGUMENT,
                            "a text is not valid Unicode: its character " + (i + 1) + " is half of a surrogate pair");
                }
                i++;
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
