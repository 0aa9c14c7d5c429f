package dev.ashlar.client.http;

import java.util.Map;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * Paths and queries of the API with percent-encoding: every byte of UTF-8 that is not unreserved (RFC 3986) is encoded,
 * except for the slashes in keys and lock names.
 */
public final class Paths {
    private static final String UNRESERVED = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

    static final String HEX = "0123456789ABCDEF";

    private Paths() {}

    /** The path of a key. */
    public static String key(String key) {
        return "/v1/kv/" + name("a key", key);
    }

    /** The path at which a key's TTL is renewed. */
    public static String ttl(String key) {
        return "/v1/ttl/" + name("a key", key);
    }

    /** The path of a lock. */
    public static String lock(String name) {
        return "/v1/locks/" + name("the name of a lock", name);
    }

    private static String name(String what, String name) {
        int bytes = Utf8.bytes(name).length;
        if (bytes < 1 || bytes > Limits.KEY_BYTES_MAX) {
            throw AshlarException.notSent(
                    bytes < 1 ? ErrorCode.INVALID_ARGUMENT : ErrorCode.KEY_TOO_LONG,
                    what + " has 1 to " + Limits.KEY_BYTES_MAX + " bytes of UTF-8, this one " + bytes);
        }
        return encode(name, UNRESERVED + "/");
    }

    /** {@code ?a=b&c=d} in the order of the map, or nothing when it is empty. */
    public static String query(Map<String, String> parameters) {
        StringBuilder query = new StringBuilder();
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            query.append(query.isEmpty() ? '?' : '&')
                    .append(parameter.getKey())
                    .append('=')
                    .append(encode(parameter.getValue(), UNRESERVED));
        }
        return query.toString();
    }

    /** Percent-encodes every character of a text that is not unreserved. */
    public static String encoded(String text) {
        return encode(text, UNRESERVED);
    }

    private static String encode(String text, String plain) {
        StringBuilder encoded = new StringBuilder(text.length() + 16);
        for (byte b : Utf8.bytes(text)) {
            if (b > 0 && plain.indexOf(b) >= 0) {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(HEX.charAt(b >> 4 & 15)).append(HEX.charAt(b & 15));
            }
        }
        return encoded.toString();
    }
}
