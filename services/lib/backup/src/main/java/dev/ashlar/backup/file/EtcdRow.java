package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import dev.ashlar.common.backup.BackupException;

/**
 * A row of a keyspace in a backup: a {@code SavedRow} of state.proto, of which a client needs a few fields. They are
 * read by their numbers, since the generated classes belong to the store.
 */
public final class EtcdRow {
    private static final int ROW_KEY = 1;
    private static final int ROW_LEASE = 3;
    private static final int SAVED_KEY_KV = 1;
    private static final int KV_KEY = 1;
    private static final int KV_VALUE = 5;
    private static final int KV_LEASE = 6;
    private static final int LEASE_ID = 1;
    private static final int LEASE_TTL_S = 2;

    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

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
                    .decode(field(keyValue(), KV_KEY))
                    .toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }

    public byte[] value() throws IOException {
        ByteBuffer field = field(keyValue(), KV_VALUE);
        byte[] value = new byte[field.remaining()];
        field.get(value);
        return value;
    }

    /** The lease of a key, or the ID of a lease; 0 for none. */
    public long lease() throws IOException {
        return number(
                isLease() ? field(field(ByteBuffer.wrap(row), ROW_LEASE), LEASE_ID) : field(keyValue(), KV_LEASE));
    }

    public long leaseTtlS() throws IOException {
        return number(field(field(ByteBuffer.wrap(row), ROW_LEASE), LEASE_TTL_S));
    }

    private ByteBuffer keyValue() throws IOException {
        return field(field(ByteBuffer.wrap(row), ROW_KEY), SAVED_KEY_KV);
    }

    /** The bytes of a field; none if the message lacks it, which protobuf reads as the default value. */
    private static ByteBuffer field(ByteBuffer message, int number) throws IOException {
        while (message.hasRemaining()) {
            long tag = number(message);
            long length =
                    switch ((int) (tag & 7)) {
                        case VARINT -> varintLength(message);
                        case LENGTH_DELIMITED -> number(message);
                        default -> -1;
                    };
            if (length < 0 || length > message.remaining()) {
                throw new BackupException("a row of a keyspace is malformed: the backup is damaged");
            }
            if (tag >>> 3 == number) {
                return message.slice(message.position(), (int) length);
            }
            message.position(message.position() + (int) length);
        }
        return ByteBuffer.allocate(0);
    }

    private static int varintLength(ByteBuffer message) {
        int length = 1;
        while (length < message.remaining() && message.get(message.position() + length - 1) < 0) {
            length++;
        }
        return length;
    }

    private static long number(ByteBuffer bytes) {
        long number = 0;
        for (int shift = 0; bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            number |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                break;
            }
        }
        return number;
    }
}
