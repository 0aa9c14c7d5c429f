package dev.ashlar.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Layout of a keyspace's rows. A row's key begins with {@value #KEYSPACES}, the number of the keyspace (4 bytes) and
 * one of these kinds:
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
 * <tr><td>{@code t} expiry in ms (8 bytes) key</td><td>nothing: which keys with a ttl expire when. From data format 5
 *     on, and never in a key table</td></tr>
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
    public static final byte TTL = 't';
    static final byte USERS = 'u';
    static final byte MARKS = 'm';

    /** Keyspace number in the row key of the keyspace list. No keyspace has this number. */
    private static final int NO_KEYSPACE = -1;

    private static final int PREFIX_BYTES = 2 + Integer.BYTES;
    private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;
    private static final int END_OF_KEY = 1;
    private static final int ZERO_OF_KEY = 0xff;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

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
        return row((byte) 0, 0);
    }

    /** First row after all of a keyspace. */
    public byte[] last() {
        return row((byte) -1, 0);
    }

    /** First row of the changes. */
    public byte[] firstChange() {
        return row(CHANGE, 0);
    }

    /** First row after the changes. */
    public byte[] afterChanges() {
        return end(CHANGE);
    }

    /** A row with its prefix, and with room for {@code more} bytes. */
    private byte[] row(byte kind, int more) {
        byte[] row = new byte[PREFIX_BYTES + more];
        row[0] = KEYSPACES;
        INT.set(row, 1, keyspace);
        row[PREFIX_BYTES - 1] = kind;
        return row;
    }

    public byte[] counters() {
        return row(COUNTERS, 0);
    }

    byte[] marks() {
        return row(MARKS, 0);
    }

    public byte[] users() {
        return row(USERS, 0);
    }

    public byte[] change(long revision, int change) {
        return endingWithPlace(row(CHANGE, PLACE_BYTES), revision, change);
    }

    /** The row that has the value of a version; empty if the version has a copy of it. */
    public Optional<byte[]> valueOf(KeyVersion version) {
        return version.hasValue()
                ? Optional.empty()
                : Optional.of(change(version.getModRevision(), version.getChange()));
    }

    public byte[] newest(ByteString key) {
        return endingWithKey(row(NEWEST, key.size()), key);
    }

    public byte[] lease(long lease) {
        return withNumber(row(LEASE, Long.BYTES), PREFIX_BYTES, lease);
    }

    byte[] attached(long lease, ByteString key) {
        return endingWithKey(withNumber(row(ATTACHED, Long.BYTES + key.size()), PREFIX_BYTES, lease), key);
    }

    /** First row after those of a lease's keys. */
    byte[] afterAttached(long lease) {
        return lease == -1 ? end(ATTACHED) : attached(lease + 1, ByteString.EMPTY);
    }

    byte[] expiry(long expiresAtMs, long lease) {
        byte[] row = withNumber(row(EXPIRY, 2 * Long.BYTES), PREFIX_BYTES, expiresAtMs);
        return withNumber(row, PREFIX_BYTES + Long.BYTES, lease);
    }

    byte[] ttl(long expiresAtMs, ByteString key) {
        return endingWithKey(withNumber(row(TTL, Long.BYTES + key.size()), PREFIX_BYTES, expiresAtMs), key);
    }

    public byte[] older(ByteString key, long revision, int change) {
        byte[] row = escaped(key, 2 + PLACE_BYTES);
        row[row.length - PLACE_BYTES - 1] = END_OF_KEY;
        return endingWithPlace(row, revision, change);
    }

    /** The lowest row key at or after {@code key}, among the rows of a kind that is sorted by key. */
    public byte[] from(byte kind, ByteString key) {
        return kind == OLDER ? escaped(key, 0) : endingWithKey(row(kind, key.size()), key);
    }

    /** First row after all rows of a kind. */
    public byte[] end(byte kind) {
        return row((byte) (kind + 1), 0);
    }

    private static byte[] withNumber(byte[] row, int offset, long number) {
        LONG.set(row, offset, number);
        return row;
    }

    private static byte[] endingWithKey(byte[] row, ByteString key) {
        key.copyTo(row, row.length - key.size());
        return row;
    }

    private static byte[] endingWithPlace(byte[] row, long revision, int change) {
        INT.set(row, row.length - Integer.BYTES, change);
        return withNumber(row, row.length - PLACE_BYTES, revision);
    }

    /** A row of {@link #OLDER} with a key, and with {@code more} zero bytes after it. */
    private byte[] escaped(ByteString key, int more) {
        int zeros = zeros(key);
        byte[] row = row(OLDER, key.size() + zeros + more);
        if (zeros == 0) {
            key.copyTo(row, PREFIX_BYTES);
            return row;
        }
        for (int i = 0, at = PREFIX_BYTES; i < key.size(); i++) {
            byte next = key.byteAt(i);
            row[at++] = next;
            if (next == 0) {
                row[at++] = (byte) ZERO_OF_KEY;
            }
        }
        return row;
    }

    /** Number of the zero bytes of a key, each of which takes two bytes in a row of {@link #OLDER}. */
    static int zeros(ByteString key) {
        int zeros = 0;
        for (byte next : key.toByteArray()) { // The copy costs less than a virtual call for each byte.
            zeros += next == 0 ? 1 : 0;
        }
        return zeros;
    }

    /** The kind of a keyspace's row; 0 for any other row of the shard. */
    public static byte kind(byte[] row) {
        return row.length >= PREFIX_BYTES && row[0] == KEYSPACES ? row[PREFIX_BYTES - 1] : 0;
    }

    /** Whether a row of the shard is one of {@link #NEWEST}. */
    public static boolean isNewest(byte[] row) {
        return kind(row) == NEWEST;
    }

    /** The keyspace of a row of {@link #NEWEST}; empty for any other row of the shard. */
    static OptionalInt keyspaceOfNewest(byte[] row) {
        return isNewest(row) ? OptionalInt.of((int) INT.get(row, 1)) : OptionalInt.empty();
    }

    /** The key in a row of {@link #NEWEST}. */
    public static ByteString keyOfNewest(byte[] row) {
        return UnsafeByteOperations.unsafeWrap(row, PREFIX_BYTES, row.length - PREFIX_BYTES);
    }

    public static boolean isChange(byte[] row) {
        return row.length == PREFIX_BYTES + PLACE_BYTES && row[0] == KEYSPACES && row[PREFIX_BYTES - 1] == CHANGE;
    }

    public static boolean isOlder(byte[] row) {
        return kind(row) == OLDER;
    }

    public static int keyspaceOfChange(byte[] row) {
        return (int) INT.get(row, 1);
    }

    public static long revisionOfChange(byte[] row) {
        return (long) LONG.get(row, PREFIX_BYTES);
    }

    /** As {@link #keyOfNewest}, in an array. */
    public static byte[] nameOfNewest(byte[] row) {
        return Arrays.copyOfRange(row, PREFIX_BYTES, row.length);
    }

    /** The lease in a row of {@link #ATTACHED}. */
    static long leaseOfAttached(byte[] row) {
        return ByteBuffer.wrap(row).getLong(PREFIX_BYTES);
    }

    /** The key in a row of {@link #ATTACHED} or {@link #TTL}. */
    static ByteString keyAfterNumber(byte[] row) {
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
        return (long) LONG.get(row, row.length - Long.BYTES);
    }

    /** The time in a row of {@link #EXPIRY} or {@link #TTL}. */
    static long expiresAtMs(byte[] row) {
        return (long) LONG.get(row, PREFIX_BYTES);
    }

    /** The first row after this one. */
    public static byte[] after(byte[] row) {
        return Arrays.copyOf(row, row.length + 1);
    }
}
