package dev.ashlar.client.http;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates idempotency keys that contain their time. A caller learns such a key from an unknown outcome, so a later
 * call with it is a retry, and the time gives its {@link RetryAge}. Stores do not look into a key.
 */
public final class IdempotencyKeys {
    /** Marks a call whose key an earlier call has generated. {@link Attempts} removes this header. */
    static final String REPEATED = "Ashlar-Repeated";

    private static final String HEADER = "Idempotency-Key";
    private static final int TIME_DIGITS = 9;
    private static final Pattern DATED = Pattern.compile("ash-([0-9a-z]{" + TIME_DIGITS + "})-[\\w-]{22}");

    private IdempotencyKeys() {}

    /** Returns a new key of 36 characters. */
    public static String next() {
        return at(System.currentTimeMillis());
    }

    /** Returns a new key with a time in milliseconds since 1970. */
    public static String at(long timeMs) {
        UUID random = UUID.randomUUID();
        byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(random.getMostSignificantBits())
                .putLong(random.getLeastSignificantBits())
                .array();
        String time = Long.toString(timeMs, Character.MAX_RADIX);
        return "ash-" + "0".repeat(TIME_DIGITS - time.length()) + time + "-"
                + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the headers of a call with a new key. */
    public static Map<String, String> headers() {
        return Map.of(HEADER, next());
    }

    /** Returns the headers of a call whose caller has given the key. */
    public static Map<String, String> headers(String given) {
        return timeMs(given).isPresent() ? Map.of(HEADER, given, REPEATED, "true") : Map.of(HEADER, given);
    }

    /** The time of a generated key; empty for any other key. */
    static OptionalLong timeMs(String key) {
        Matcher dated = DATED.matcher(key);
        return dated.matches()
                ? OptionalLong.of(Long.parseLong(dated.group(1), Character.MAX_RADIX))
                : OptionalLong.empty();
    }
}
