package dev.ashlar.backup.file;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedRow;

/** A row of a keyspace in a backup: an encoded {@link SavedRow}, which is parsed only when a field is read. */
public final class EtcdRow {
    private static final String PLAIN_BYTES = "application/octet-stream";

    private final byte[] row;
    /** Null until it is needed. */
    private SavedRow parsed;

    public EtcdRow(byte[] row) {
        this.row = row;
    }

    /** The last row of a keyspace that only {@code /v1/kv} has written: its revision, and a mark that older releases ignore. */
    public static byte[] httpOnlyEnd(long revision) {
        return SavedRow.newBuilder()
                .setRevision(revision)
                .setHttpOnly(true)
                .build()
                .toByteArray();
    }

    /**
     * The row for a key of {@code /v1/kv} whose revisions in etcd's API were not saved.
     *
     * @param change a number that no other key of this revision has
     */
    public static byte[] createdAt(BackupItem item, long revision, int change) {
        KeyValue.Builder keyValue = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(item.key()))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .setValue(UnsafeByteOperations.unsafeWrap(item.value()));
        return encode(SavedKey.newBuilder().setKv(keyValue).setChange(change));
    }

    /** A row that only names a key. */
    public static byte[] ofKey(byte[] key) {
        return encode(SavedKey.newBuilder().setKv(KeyValue.newBuilder().setKey(ByteString.copyFrom(key))));
    }

    private static byte[] encode(SavedKey.Builder key) {
        return SavedRow.newBuilder().setKey(key).build().toByteArray();
    }

    /** The encoded row, which must not be changed. */
    public byte[] bytes() {
        return row;
    }

    /** The same key with a content type. */
    public EtcdRow withContentType(String type) throws IOException {
        if (type.equals(contentType())) {
            return this;
        }
        return new EtcdRow(encode(parsed().getKey().toBuilder().setContentType(type.equals(PLAIN_BYTES) ? "" : type)));
    }

    /** The same key with a ttl, for a cluster with data format 5. Older stores would ignore the ttl. */
    public EtcdRow withTtl(long ttlMs) throws IOException {
        return new EtcdRow(encode(parsed().getKey().toBuilder().setTtlMs(ttlMs)));
    }

    /** Whether this row can restore a key of {@code /v1/kv} alone. A row has no ttl, and only a printable content type. */
    public boolean canStandFor(BackupItem key) throws IOException {
        return key.ttlMs() == 0
                && key.contentType().chars().allMatch(c -> c >= ' ' && c <= '~')
                && Arrays.equals(value(), key.value());
    }

    public long modRevision() throws IOException {
        return keyValue().getModRevision();
    }

    boolean isRevision() {
        return beginsWith(SavedRow.REVISION_FIELD_NUMBER);
    }

    long revision() throws IOException {
        return parsed().getRevision();
    }

    boolean isHttpOnlyEnd() throws IOException {
        return isRevision() && parsed().getHttpOnly();
    }

    /** Whether the row is a key. The other rows of a keyspace follow its keys: users, leases, and its revision. */
    public boolean isKey() {
        return beginsWith(SavedRow.KEY_FIELD_NUMBER);
    }

    public boolean isLease() {
        return beginsWith(SavedRow.LEASE_FIELD_NUMBER);
    }

    /** The key as {@code /v1/kv} names it; empty if it is not UTF-8. */
    public Optional<String> name() throws IOException {
        ByteString key = keyValue().getKey();
        return key.isValidUtf8() ? Optional.of(key.toStringUtf8()) : Optional.empty();
    }

    public byte[] key() throws IOException {
        return keyValue().getKey().toByteArray();
    }

    /** Whether the HTTP API has written the key with a content type, which etcd's API cannot write. */
    public boolean hasContentType() throws IOException {
        return !contentType().equals(PLAIN_BYTES);
    }

    public byte[] value() throws IOException {
        return keyValue().getValue().toByteArray();
    }

    /** The content type of a key; only the HTTP API writes another one than that of plain bytes. */
    public String contentType() throws IOException {
        String type = parsed().getKey().getContentType();
        return type.isEmpty() ? PLAIN_BYTES : type;
    }

    /** The lease of a key, or the ID of a lease; 0 for none. */
    public long lease() throws IOException {
        return isLease() ? parsed().getLease().getId() : keyValue().getLease();
    }

    public long leaseTtlS() throws IOException {
        return parsed().getLease().getTtlS();
    }

    /** Tells the kind of the row from its first tag, since most passes over a backup need no more than that. */
    private boolean beginsWith(int field) {
        return row.length > 0 && WireFormat.getTagFieldNumber(row[0]) == field;
    }

    private KeyValue keyValue() throws IOException {
        return parsed().getKey().getKv();
    }

    private SavedRow parsed() throws IOException {
        if (parsed == null) {
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(row).newCodedInput();
            in.enableAliasing(true); // The value is not copied.
            parsed = SavedRow.parseFrom(in);
        }
        return parsed;
    }
}
