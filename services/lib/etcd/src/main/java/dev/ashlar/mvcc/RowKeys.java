package dev.ashlar.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

/**
 * Layout of a keyspace's rows. A row's key begins with {@value #KEYSPACES}, the number of the keyspace (4 bytes) and one
 * of these kinds:
 *
 * <table>
 * <tr><td>{@code c}</td><td>{@code KeyspaceCounters}</td></tr>
 * <tr><td>{@code u}</td><td>{@code AuthRow}</td></tr>
 * <tr><td>{@code e} revision (8 bytes) change (4 bytes)</td><td>{@code KeyChange}: a change, with its value</td></tr>
 * <tr><td>{@code n} key</td><td>{@code KeyVersion}: the newest version of a key that exists, with a copy
 *     of a small value</td></tr>
 * <tr><td>{@code m}</td><td>{@code RetentionMarks}</td></tr>
 * <tr><td>{@code o} key revision change</td><td>{@code KeyVersion}: a version that was replaced, or a deletion. A zero
 *     byte in the key is followed by 255, and 0 and 1 end the key, so that these rows sort like the keys</td></tr>
 * <tr><td>{@code l} lease (8 bytes)</td><td>{@code LeaseRow}</td></tr>
 * <tr><td>{@code a} lease key</td><td>nothing: the keys of a lease</td></tr>
 * <tr><td>{@code x} expiry in ms (8 bytes) lease</td><td>nothing: which leases expire when</td></tr>
 * </table>
 *
 * <p>The list of the keyspaces is a row of its own: see {@link #list}.
 *
 * <p>Immutable.
 */
public final class RowKeys {
    /** First byte of the rows of all keyspaces. */
    static final byte KEYSPACES = 'k';

    static final byte COUNTERS = 'c';
    static final byte CHANGE = 'e';
    public static final byte NEWEST = 'n';
    public static final byte OLDER = 'o';
    static final byte LEASE = 'l';
    static final byte ATTACHED = 'a';
    static final byte EXPIRY = 'x';
    static final byte USERS = 'u';
    static final byte MARKS = 'm';

    /** Number in the row of the list, which no keyspace has. */
    private static final int NO_KEYSPACE = -1;

    private static final int PREFIX_BYTES = 2 + Integer.BYTES;
    private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;
    private static final int END_OF_KEY = 1;
    private static final int ZERO_OF_KEY = 0xff;

    private final int keyspace;

    public RowKeys(int keyspace) {
        this.keyspace = keyspace;
    }

    public int keyspace() {
        return keyspace;
    }

    /** The row of the {@code KeyspaceList}. */
    static byte[] list() {
        return new RowKeys(NO_KEYSPACE).counters();
    }

    /** First row that a keyspace can have. */
    public byte[] first() {
        return row((byte) 0, 0).array();
    }

    /** First row after all of a keyspace. */
    public byte[] last() {
        return row((byte) -1, 0).array();
    }

    private ByteBuffer row(byte kind, int more) {
        return ByteBuffer.allocate(PREFIX_BYTES + more)
                .put(KEYSPACES)
                .putInt(keyspace)
                .put(kind);
    }

    public byte[] counters() {
        return row(COUNTERS, 0).array();
    }

    byte[] marks() {
        return row(MARKS, 0).array();
    }

    public byte[] users() {
        return row(USERS, 0).array();
    }

    public byte[] change(long revision, int change) {
        return row(CHANGE, PLACE_BYTES).putLong(revision).putInt(change).array();
    }

    public byte[] newest(ByteString key) {
        return withKey(row(NEWEST, key.size()), key);
    }

    public byte[] lease(long lease) {
        return row(LEASE, Long.BYTES).putLong(lease).array();
    }

    byte[] attached(long lease, ByteString key) {
        return withKey(row(ATTACHED, Long.BYTES + key.size()).putLong(lease), key);
    }

    /** First row after those of a lease's keys. */
    byte[] afterAttached(long lease) {
        return lease == -1 ? end(ATTACHED) : attached(lease + 1, ByteString.EMPTY);
    }

    byte[] expiry(long expiresAtMs, long lease) {
        return row(EXPIRY, 2 * Long.BYTES).putLong(expiresAtMs).putLong(lease).array();
    }

    private static byte[] withKey(ByteBuffer row, ByteString key) {
        key.copyTo(row);
        return row.array();
    }

    public byte[] older(ByteString key, long revision, int change) {
        byte[] escaped = escaped(key);
        return row(OLDER, escaped.length + 2 + PLACE_BYTES)
                .put(escaped)
                .put((byte) 0)
                .put((byte) END_OF_KEY)
                .putLong(revision)
                .putInt(change)
                .array();
    }

    /** Lowest row of a kind that sorts by keys, from a key on. */
    public byte[] from(byte kind, ByteString key) {
        byte[] rest = kind == OLDER ? escaped(key) : key.toByteArray();
        return row(kind, rest.length).put(rest).array();
    }

    /** First row after all rows of a kind. */
    public byte[] end(byte kind) {
        return row((byte) (kind + 1), 0).array();
    }

    private static byte[] escaped(ByteString key) {
        int zeros = zeros(key);
        if (zeros == 0) {
            return key.toByteArray();
        }
        byte[] escaped = new byte[key.size() + zeros];
        int at = 0;
        for (byte next : key.toByteArray()) {
            escaped[at++] = next;
            if (next == 0) {
                escaped[at++] = (byte) ZERO_OF_KEY;
            }
        }
        return escaped;
    }

    /** Number of the zero bytes of a key, each of which takes two bytes in a row of {@link #OLDER}. */
    static int zeros(ByteString key) {
        int zeros = 0;
        for (byte next : key.toByteArray()) {
            zeros += next == 0 ? 1 : 0;
        }
        return zeros;
    }

    /** Whether a row of the shard is one of {@link #NEWEST}. */
    public static boolean isNewest(byte[] row) {
        return row.length >= PREFIX_BYTES && row[0] == KEYSPACES && row[PREFIX_BYTES - 1] == NEWEST;
    }

    /** The keyspace of a row of {@link #NEWEST}; empty for any other row of the shard. */
    static OptionalInt keyspaceOfNewest(byte[] row) {
        return isNewest(row) ? OptionalInt.of(ByteBuffer.wrap(row).getInt(1)) : OptionalInt.empty();
    }

    /** The key in a row of {@link #NEWEST}. */
    public static ByteString keyOfNewest(byte[] row) {
        return UnsafeByteOperations.unsafeWrap(row, PREFIX_BYTES, row.length - PREFIX_BYTES);
    }

    public static boolean isChange(byte[] row) {
        return row.length == PREFIX_BYTES + PLACE_BYTES && row[0] == KEYSPACES && row[PREFIX_BYTES - 1] == CHANGE;
    }

    public static boolean isOlder(byte[] row) {
        return row.length >= PREFIX_BYTES && row[0] == KEYSPACES && row[PREFIX_BYTES - 1] == OLDER;
    }

    public static int keyspaceOfChange(byte[] row) {
        return ByteBuffer.wrap(row).getInt(1);
    }

    public static long revisionOfChange(byte[] row) {
        return ByteBuffer.wrap(row).getLong(PREFIX_BYTES);
    }

    /** As {@link #keyOfNewest}, in an array. */
    public static byte[] nameOfNewest(byte[] row) {
        return Arrays.copyOfRange(row, PREFIX_BYTES, row.length);
    }

    /** The key in a row of {@link #ATTACHED}. */
    static ByteString keyOfAttached(byte[] row) {
        int offset = PREFIX_BYTES + Long.BYTES;
        return ByteString.copyFrom(row, offset, row.length - offset);
    }

    /** The key in a row of {@link #OLDER}. */
    public static ByteString keyOfOlder(byte[] row) {
        byte[] key = new byte[row.length - PREFIX_BYTES - PLACE_BYTES - 2];
        int length = 0;
        for (int i = 0; i < key.length; i += row[PREFIX_BYTES + i] == 0 ? 2 : 1) {
            key[length++] = row[PREFIX_BYTES + i];
        }
        return ByteString.copyFrom(key, 0, length);
    }

    /** The lease in a row of {@link #EXPIRY} or {@link #LEASE}: its last number. */
    static long lastNumber(byte[] row) {
        return ByteBuffer.wrap(row, row.length - Long.BYTES, Long.BYTES).getLong();
    }

    /** The time in a row of {@link #EXPIRY}. */
    static long expiresAtMs(byte[] row) {
        return ByteBuffer.wrap(row, PREFIX_BYTES, Long.BYTES).getLong();
    }

    /** The first row after this one. */
    public static byte[] after(byte[] row) {
        return Arrays.copyOf(row, row.length + 1);
    }
}
