package dev.ashlar.client.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Pattern;

/**
 * Recognizes the keys in which the stores keep the locks of a keyspace: {@code NAME.lock} for the holder, and
 * {@code NAME/HEX} for each place in the queue. Events do not show leases, so the name and the value decide.
 */
public final class LockKeys {
    private static final Pattern HOLDER =
            Pattern.compile("\\{\"owner\":\".*\",\"id\":\"[0-9a-f-]{36}\"}", Pattern.DOTALL);
    private static final Pattern HEX = Pattern.compile("[0-9a-f]{1,16}");

    private LockKeys() {}

    /** Whether a key with this value belongs to a lock. */
    public static boolean isOfLock(String key, byte[] value) {
        if (key.endsWith(".lock")) {
            return HOLDER.matcher(new String(value, StandardCharsets.UTF_8)).matches();
        }
        int slash = key.lastIndexOf('/');
        String last = key.substring(slash + 1);
        return slash > 0 && HEX.matcher(last).matches() && last.equals(place(key.substring(0, slash), value));
    }

    /** The stores derive a place in the queue from the lock's name and the owner, which is the key's value. */
    private static String place(String name, byte[] owner) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(Utf8.bytes(name + "\0"));
            return Long.toHexString(ByteBuffer.wrap(digest.digest(owner)).getLong() >>> 1 | 1);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
