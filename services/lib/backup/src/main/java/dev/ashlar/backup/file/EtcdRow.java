package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.protobuf.ProtoReader;
import dev.ashlar.common.protobuf.ProtoWriter;

/**
 * A row of a keyspace in a backup: a {@code SavedRow} of state.proto, of which a client needs a few fields. They are
 * read by their numbers, since the generated classes belong to the store.
 */
public final class EtcdRow {
    private static final int ROW_KEY = 1;
    private static final int ROW_LEASE = 3;
    private static final int ROW_REVISION = 4;
    private static final int ROW_HTTP_ONLY = 15;
    private static final int SAVED_KEY_KV = 1;
    private static final int SAVED_KEY_CHANGE = 2;
    private static final int SAVED_KEY_CONTENT_TYPE = 9;
    private static final int KV_KEY = 1;
    private static final int KV_CREATE_REVISION = 2;
    private static final int KV_MOD_REVISION = 3;
    private static final int KV_VERSION = 4;
    private static final int KV_VALUE = 5;
    private static final int KV_LEASE = 6;
    private static final int LEASE_ID = 1;
    private static final int LEASE_TTL_S = 2;
    private static final String PLAIN_BYTES = "application/octet-stream";

    private final byte[] row;
    /** Null until it is needed. */
    private ProtoReader keyValue;

    public EtcdRow(byte[] row) {
        this.row = row;
    }

    /** The last row of a keyspace that only {@code /v1/kv} has written: its revision, and a mark that older releases ignore. */
    public static byte[] httpOnlyEnd(long revision) {
        return ProtoWriter.joined(ProtoWriter.number(ROW_REVISION, revision), ProtoWriter.flag(ROW_HTTP_ONLY, true));
    }

    /**
     * The row for a key of {@code /v1/kv} whose revisions in etcd's API were not saved.
     *
     * @param change a number that no other key of this revision has
     */
    public static byte[] createdAt(BackupItem item, long revision, int change) {
        byte[] keyValue = ProtoWriter.field(
                SAVED_KEY_KV,
                ProtoWriter.text(KV_KEY, item.key()),
                ProtoWriter.number(KV_CREATE_REVISION, revision),
                ProtoWriter.number(KV_MOD_REVISION, revision),
                ProtoWriter.number(KV_VERSION, 1),
                ProtoWriter.field(KV_VALUE, item.value()));
        return ProtoWriter.field(ROW_KEY, keyValue, ProtoWriter.number(SAVED_KEY_CHANGE, change));
    }

    /** A row that only names a key. */
    public static byte[] ofKey(byte[] key) {
        return ProtoWriter.field(ROW_KEY, ProtoWriter.field(SAVED_KEY_KV, ProtoWriter.field(KV_KEY, key)));
    }

    /** The encoded row, which must not be changed. */
    public byte[] bytes() {
        return row;
    }

    /** The same key with a content type. Of a field that occurs twice, protobuf takes the last value. */
    public EtcdRow withContentType(String type) throws IOException {
        if (type.equals(contentType())) {
            return this;
        }
        byte[] field = ProtoWriter.text(SAVED_KEY_CONTENT_TYPE, type.equals(PLAIN_BYTES) ? "" : type);
        return new EtcdRow(ProtoWriter.field(ROW_KEY, new ProtoReader(row).bytes(ROW_KEY), field));
    }

    /** Whether this row can restore a key of {@code /v1/kv} alone. A row has no ttl, and only a printable content type. */
    public boolean canStandFor(BackupItem key) throws IOException {
        return key.ttlMs() == 0
                && key.contentType().chars().allMatch(c -> c >= ' ' && c <= '~')
                && Arrays.equals(value(), key.value());
    }

    public long modRevision() throws IOException {
        return keyValue().number(KV_MOD_REVISION);
    }

    boolean isRevision() {
        return row.length > 0 && row[0] >> 3 == ROW_REVISION;
    }

    long revision() throws IOException {
        return new ProtoReader(row).number(ROW_REVISION);
    }

    boolean isHttpOnlyEnd() throws IOException {
        return isRevision() && new ProtoReader(row).flag(ROW_HTTP_ONLY);
    }

    /** Whether the row is a key. The other rows of a keyspace follow its keys: users, leases, and its revision. */
    public boolean isKey() {
        return row.length > 0 && row[0] >> 3 == ROW_KEY;
    }

    public boolean isLease() {
        return row.length > 0 && row[0] >> 3 == ROW_LEASE;
    }

    /** The key as {@code /v1/kv} names it; empty if it is not UTF-8. */
    public Optional<String> name() throws IOException {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(keyValue().bytes(KV_KEY)))
                    .toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }

    public byte[] key() throws IOException {
        return keyValue().bytes(KV_KEY);
    }

    /** Whether the HTTP API has written the key with a content type, which etcd's API cannot write. */
    public boolean hasContentType() throws IOException {
        return !contentType().equals(PLAIN_BYTES);
    }

    public byte[] value() throws IOException {
        return keyValue().bytes(KV_VALUE);
    }

    /** The content type of a key; only the HTTP API writes another one than that of plain bytes. */
    public String contentType() throws IOException {
        byte[] type = new ProtoReader(row).message(ROW_KEY).bytes(SAVED_KEY_CONTENT_TYPE);
        return type.length == 0 ? PLAIN_BYTES : new String(type, StandardCharsets.UTF_8);
    }

    /** The lease of a key, or the ID of a lease; 0 for none. */
    public long lease() throws IOException {
        return isLease()
                ? new ProtoReader(row).message(ROW_LEASE).number(LEASE_ID)
                : keyValue().number(KV_LEASE);
    }

    public long leaseTtlS() throws IOException {
        return new ProtoReader(row).message(ROW_LEASE).number(LEASE_TTL_S);
    }

    private ProtoReader keyValue() throws IOException {
        if (keyValue == null) {
            keyValue = new ProtoReader(row).message(ROW_KEY).message(SAVED_KEY_KV);
        }
        return keyValue;
    }
}
