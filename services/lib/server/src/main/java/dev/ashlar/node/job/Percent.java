package dev.ashlar.node.job;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Percent-encoding of text in URLs (RFC 3986). */
final class Percent {
    private Percent() {}

    /** Encodes every byte of the UTF-8 form, except unreserved characters and those of {@code kept}. */
    static String encode(String text, String kept) {
        StringBuilder encoded = new StringBuilder();
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || "-._~".indexOf(b) >= 0 || kept.indexOf(b) >= 0)) {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(String.format("%02x", b & 0xff).toUpperCase(Locale.ROOT));
            }
        }
        return encoded.toString();
    }
}
