package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import dev.ashlar.common.Limits;

/**
 * Naming rules for the keys that make up a lock in a keyspace. etcd's clients and Java clients of 0.7.0 use the same
 * keys, so these rules must not change. Pure functions.
 *
 * <ol>
 *   <li>A waiter has an <em>entry</em> in etcd's queue: the key {@code NAME/LEASE}, attached to that lease. Other keys
 *       below {@code NAME/} are not entries.
 *   <li>A client of etcd's API holds the lock when its entry is the oldest.
 *   <li>A client of the HTTP API holds the lock through the key {@code NAME.lock}, with a lease and the value
 *       {@code {"owner":…,"id":…}}. Its create revision is the fencing token. The key of the holder's entry moves to
 *       the same lease, and keeps etcd's clients waiting.
 * </ol>
 */
public final class LockKeys {
    /**
     * Longest name of a lock. It leaves room for a slash and a lease, so that lists and watches can name all keys of a
     * lock.
     */
    public static final int NAME_BYTES_MAX = Limits.KEY_BYTES_MAX - 17;

    private static final String SUFFIX = ".lock";
    private static final String OF_ETCD = "etcd:";
    private static final JsonFactory JSON = new JsonFactory();

    private LockKeys() {}

    public static String keyOf(String name) {
        return name + SUFFIX;
    }

    public static String entryOf(String name, long lease) {
        return name + "/" + Long.toHexString(lease);
    }

    /** Returns the name of the lock that a leased key stands for; empty unless the key ends with {@code .lock}. */
    public static Optional<String> lockOfKey(byte[] key) {
        return before(key, SUFFIX);
    }

    /** Returns the lock's name if a key with this lease is an entry in a lock's queue; otherwise empty. */
    public static Optional<String> lockOfEntry(byte[] key, long lease) {
        // Go's Mutex writes a negative lease with a sign, and the Lock call without.
        return lease == 0
                ? Optional.empty()
                : before(key, "/" + Long.toHexString(lease)).or(() -> before(key, "/" + Long.toString(lease, 16)));
    }

    private static Optional<String> before(byte[] key, String suffix) {
        int length = key.length - suffix.length();
        if (length < 1 || length > Limits.KEY_BYTES_MAX) {
            return Optional.empty();
        }
        for (int i = 0; i < suffix.length(); i++) {
            if (key[length + i] != suffix.charAt(i)) {
                return Optional.empty();
            }
        }
        return Optional.of(Keys.strictUtf8(key, 0, length)).filter(name -> !name.isEmpty());
    }

    /**
     * Returns the ID of the lease under which a client of the HTTP API waits for a lock. The ID is a hash of the lock's
     * name and the owner. So every store finds the owner's entry, and no store mistakes an election candidate with the
     * same value for that owner.
     */
    public static long waitingLease(String name, String owner) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(Keys.bytes(name + "\0" + owner));
            return (ByteBuffer.wrap(hash).getLong() >>> 1) | 1;
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Returns the owner in a queue entry that the HTTP API has written; empty for an entry of etcd's API. */
    public static Optional<String> waiterIn(String name, byte[] value, long lease) {
        return Optional.of(Keys.strictUtf8(value)).filter(owner -> waitingLease(name, owner) == lease);
    }

    /** The name under which the HTTP API shows a holder that uses etcd's API. */
    public static String etcdOwner(long lease) {
        return OF_ETCD + HexFormat.of().toHexDigits(lease);
    }

    public static boolean isEtcdOwner(String owner) {
        return owner.startsWith(OF_ETCD);
    }

    /** The owner in the value of {@code NAME.lock}; empty when the value is not that of a lock. */
    public static Optional<String> ownerIn(byte[] value) {
        try (JsonParser json = JSON.createParser(value)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                if (json.nextToken() == JsonToken.VALUE_STRING && field.equals("owner")) {
                    int bytes = Keys.utf8Length(json.getText());
                    return bytes > 0 && bytes <= Limits.LOCK_OWNER_BYTES_MAX
                            ? Optional.of(json.getText())
                            : Optional.empty();
                }
                json.skipChildren();
            }
            return Optional.empty();
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }
}
