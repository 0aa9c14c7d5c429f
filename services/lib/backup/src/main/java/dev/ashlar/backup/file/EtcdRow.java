package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import dev.ashlar.common.protobuf.ProtoReader;

/**
 * A row of a keyspace in a backup: a {@code SavedRow} of state.proto, of which a client needs a few fields. They are
 * read by their numbers, since the generated classes belong to the store.
 */
public final class EtcdRow {
    private static final int ROW_KEY = 1;
    private static final int ROW_LEASE = 3;
    private static final int SAVED_KEY_KV = 1;
    private static final int SAVED_KEY_CONTENT_TYPE = 9;
    private static final int KV_KEY = 1;
    private static final int KV_VALUE = 5;
    private static final int KV_LEASE = 6;
    private static final int LEASE_ID = 1;
    private static final int LEASE_TTL_S = 2;

    private final byte[] row;

    public EtcdRow(byte[] row) {
        this.row = row;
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

    public byte[] value() throws IOException {
        return keyValue().bytes(KV_VALUE);
    }

    /** The content type of a key; only the HTTP API writes another one than that of plain bytes. */
    public String contentType() throws IOException {
        byte[] type = new ProtoReader(row).message(ROW_KEY).bytes(SAVED_KEY_CONTENT_TYPE);
        return type.length == 0 ? "application/octet-stream" : new String(type, StandardCharsets.UTF_8);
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
        return new ProtoReader(row).message(ROW_KEY).message(SAVED_KEY_KV);
    }
}
