package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.state.Numbers;

/**
 * Layout of a shard's rows in its database. The first byte of a row's key tells its kind:
 *
 * <table>
 * <tr><td>{@code d} key</td><td>an {@linkplain #item(ItemMeta, String, byte[]) item}, in data formats 1 to 3</td></tr>
 * <tr><td>{@code f}</td><td>{@code KeyTableRow}, from data format 4 on</td></tr>
 * <tr><td>{@code h} revision (8 bytes)</td><td>the events of one log entry: {@code History}</td></tr>
 * <tr><td>{@code i} idempotency key</td><td>the response to a request, see {@code IdempotencyWindow}</td></tr>
 * <tr><td>{@code j} number (8 bytes)</td><td>the order in which responses are deleted</td></tr>
 * <tr><td>{@code s}</td><td>the counters: {@link ShardCounters}</td></tr>
 * <tr><td>{@code k}</td><td>rows of keyspaces, which {@code dev.ashlar.mvcc} describes</td></tr>
 * <tr><td>{@code l} name</td><td>a lock that is held: {@code LockTable.Held}</td></tr>
 * <tr><td>{@code y} expiry (8 bytes) name</td><td>varint token: the expiry index of locks</td></tr>
 * <tr><td>{@code x} expiry (8 bytes) key</td><td>varint revision: the expiry index of keys</td></tr>
 * </table>
 */
public final class Rows {
    public static final byte DATA = 'd';
    public static final byte HISTORY = 'h';
    public static final byte ANSWER = 'i';
    public static final byte ANSWER_ORDER = 'j';
    public static final byte LOCK = 'l';
    public static final byte EXPIRY = 'x';
    public static final byte LOCK_EXPIRY = 'y';
    public static final byte[] COUNTERS = {'s'};
    public static final byte[] KEY_TABLE = {'f'};

    /** Longest item without its value: flags, three varints of 9 bytes, and a content type of 1 + 2 + 256 bytes. */
    public static final int HEADER_BYTES = 28 + 259;

    private static final int FLAG_EXPIRES = 1;
    private static final int EXPIRY_KEY_OFFSET = 1 + Long.BYTES;

    private Rows() {}

    public static byte[] key(byte kind, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        byte[] row = new byte[utf8.length + 1];
        row[0] = kind;
        System.arraycopy(utf8, 0, row, 1, utf8.length);
        return row;
    }

    /** Returns the text of a row's key, after its first byte. */
    public static String text(byte[] row) {
        return new String(row, 1, row.length - 1, StandardCharsets.UTF_8);
    }

    public static byte[] answerOrder(long number) {
        return numbered(ANSWER_ORDER, number);
    }

    public static byte[] history(long firstRevision) {
        return numbered(HISTORY, firstRevision);
    }

    public static long historyFirst(byte[] historyRow) {
        return Numbers.fromBytes(historyRow, 1);
    }

    private static byte[] numbered(byte kind, long number) {
        byte[] row = new byte[1 + Long.BYTES];
        row[0] = kind;
        System.arraycopy(Numbers.toBytes(number), 0, row, 1, Long.BYTES);
        return row;
    }

    public static byte[] expiry(long expiresAtMs, byte[] name) {
        byte[] row = Arrays.copyOf(numbered(EXPIRY, expiresAtMs), EXPIRY_KEY_OFFSET + name.length);
        System.arraycopy(name, 0, row, EXPIRY_KEY_OFFSET, name.length);
        return row;
    }

    /** Returns the lowest key that a row of {@link #EXPIRY} or {@link #LOCK_EXPIRY} can have from a time on. */
    public static byte[] expiryFrom(byte kind, long expiresAtMs) {
        return numbered(kind, expiresAtMs);
    }

    public static byte[] lockExpiry(long expiresAtMs, String name) {
        byte[] row = expiry(expiresAtMs, name.getBytes(StandardCharsets.UTF_8));
        row[0] = LOCK_EXPIRY;
        return row;
    }

    public static long expiresAtMs(byte[] expiryRow) {
        return Numbers.fromBytes(expiryRow, 1);
    }

    public static String expiryKey(byte[] expiryRow) {
        return new String(expiryRow, EXPIRY_KEY_OFFSET, expiryRow.length - EXPIRY_KEY_OFFSET, StandardCharsets.UTF_8);
    }

    public static byte[] number(long value) {
        ByteWriter out = new ByteWriter(Long.BYTES);
        out.varint(value);
        return out.toBytes();
    }

    public static long number(byte[] bytes) throws IOException {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        long value = in.varint();
        return good(in, value);
    }

    /**
     * Encodes an item for the history and for stored responses: flags, varint revision, varint age (revision − create
     * revision), [varint expiry], content type, then the value up to the end.
     */
    public static byte[] item(ItemMeta meta, String contentType, byte[] value) {
        boolean expires = meta.expiresAtMs() != 0;
        ByteWriter out = new ByteWriter(1
                + ByteWriter.varintBytes(meta.revision())
                + ByteWriter.varintBytes(meta.revision() - meta.createRevision())
                + (expires ? ByteWriter.varintBytes(meta.expiresAtMs()) : 0)
                + ContentTypes.bytes(contentType)
                + value.length);
        out.one(expires ? FLAG_EXPIRES : 0);
        out.varint(meta.revision());
        out.varint(meta.revision() - meta.createRevision());
        if (expires) {
            out.varint(meta.expiresAtMs());
        }
        ContentTypes.write(out, contentType);
        out.raw(value);
        return out.toBytes();
    }

    /** Decodes an item. */
    public static Item item(String key, byte[] bytes) throws IOException {
        StoredKey stored = stored(NOTHING, bytes);
        return stored.item(key, stored.meta().expiresAtMs());
    }

    /** Decodes an item, whose value is copied only when it is read. */
    public static StoredKey stored(byte[] name, byte[] item) throws IOException {
        return stored(name, new Table.Head(item, item.length), () -> item);
    }

    /**
     * Decodes an item from its first {@link #HEADER_BYTES}.
     *
     * @param whole reads the whole item, if the value is needed and is not in the head
     */
    public static StoredKey stored(byte[] name, Table.Head head, StoredKey.Value whole) throws IOException {
        int length = head.length();
        ByteReader in = new ByteReader(head.bytes(), 0, Math.min(length, head.bytes().length));
        ItemMeta meta = meta(in);
        String contentType = ContentTypes.read(in);
        int from = good(in, in.position());
        return new StoredKey(
                name,
                meta,
                contentType,
                0,
                length - from,
                length,
                () -> Arrays.copyOfRange(length <= head.bytes().length ? head.bytes() : whole.read(), from, length));
    }

    private static final byte[] NOTHING = {};

    private static ItemMeta meta(ByteReader in) {
        int flags = in.one();
        long revision = in.varint();
        long createRevision = revision - in.varint();
        return new ItemMeta(revision, createRevision, (flags & FLAG_EXPIRES) != 0 ? in.varint() : 0);
    }

    public static <T> T good(ByteReader in, T result) throws IOException {
        if (in.bad()) {
            throw new IOException("a row of the database is not what this version wrote");
        }
        return result;
    }
}
