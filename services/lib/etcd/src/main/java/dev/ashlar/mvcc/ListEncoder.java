package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Encoder of the field {@code kvs} of a range response, which copies values from the database straight into the response.
 *
 * <p>The row of a change begins with etcd's encoded {@code KeyValue}, and the key's version has the size of that row. So each
 * key gets a slot in advance. The row is copied there, its tag is replaced, and the next key overwrites its other fields.
 */
public final class ListEncoder {
    /**
     * Limit for the arrays of a list, unless one key needs more. A native executable maps new pages for each array above
     * 128 KiB, and unmaps them at the next collection, which would take a fifth of the list's CPU time.
     */
    public static final int PIECE_BYTES_MAX = 60 << 10;

    private static final byte STORED_TAG = KeyChange.KV_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final byte LISTED_TAG = RangeResponse.KVS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** The place of one key in the response. */
    private static final class Slot {
        Versions.Found found;
        byte[] piece;
        int offset;
        int capacity;
        boolean hasRow;
        /** Size of the {@code KeyValue}, without its tag and length. */
        int messageBytes;
    }

    private final Table table;
    private final RowKeys rows;
    private final CachedChanges cache;
    private final Slot[] slots;

    private ListEncoder(Table table, RowKeys rows, CachedChanges cache, List<Versions.Found> keys) {
        this.table = table;
        this.rows = rows;
        this.cache = cache;
        this.slots = new Slot[keys.size()];
        for (int i = 0; i < slots.length; i++) {
            Slot slot = new Slot();
            slot.found = keys.get(i);
            if (slot.found.version().hasValue()) {
                slot.messageBytes = messageBytes(slot.found);
                slot.capacity = fieldBytes(slot.messageBytes);
            } else {
                slot.capacity = Math.max(0, slot.found.version().getBytes());
            }
            slots[i] = slot;
        }
    }

    /**
     * Encodes keys with their values, and counts them for the budget.
     *
     * @return empty, with nothing counted, if the rows exceed the budget, or one is missing or not as its version describes
     *     it. {@link Versions#values} then gives the exact result or error
     */
    static Optional<ByteString> encode(
            Table table, RowKeys rows, CachedChanges cache, ReadBudget budget, List<Versions.Found> keys)
            throws IOException {
        ListEncoder list = new ListEncoder(table, rows, cache, keys);
        long bytes = 0;
        for (Slot slot : list.slots) {
            bytes += slot.capacity;
        }
        if (bytes > budget.bytesMax()) {
            return Optional.empty();
        }
        budget.expect(bytes, keys.size());
        list.allocate();
        list.copyWithoutLookups();
        Optional<ByteString> encoded = list.fill();
        if (encoded.isPresent()) {
            for (Slot slot : list.slots) {
                budget.bytes(slot.messageBytes);
            }
        }
        return encoded;
    }

    private void allocate() {
        for (int from = 0, to = 0; from < slots.length; from = to) {
            int size = 0;
            do {
                slots[to].offset = size;
                size += slots[to++].capacity;
            } while (to < slots.length && size + slots[to].capacity <= PIECE_BYTES_MAX);
            byte[] piece = new byte[size];
            for (int i = from; i < to; i++) {
                slots[i].piece = piece;
            }
        }
    }

    /** Fills the slots whose rows are cached, or adjacent in the database. */
    private void copyWithoutLookups() throws IOException {
        List<Slot> missing = new ArrayList<>();
        List<Versions.Found> keys = new ArrayList<>();
        for (Slot slot : slots) {
            if (slot.found.version().hasValue()) {
                continue;
            }
            slot.hasRow = cache.copy(slot.found.version(), slot.piece, slot.offset);
            if (!slot.hasRow) {
                missing.add(slot);
                keys.add(slot.found);
            }
        }
        AdjacentValues.read(table, rows, keys, (position, row) -> {
            Slot slot = missing.get(position);
            slot.hasRow = accept(slot, slot.offset, row.copyTo(slot.piece, slot.offset, slot.capacity));
        });
    }

    /** Returns whether a row from the database has the expected length, and then offers it to the cache. */
    private boolean accept(Slot slot, int at, int length) {
        if (length == slot.capacity) {
            cache.offer(slot.found.version(), slot.piece, at);
        }
        return length == slot.capacity;
    }

    /** Writes each key directly behind the one before. That is never behind its slot, so later slots stay intact. */
    private Optional<ByteString> fill() throws IOException {
        List<ByteString> pieces = new ArrayList<>();
        int end = 0;
        for (int i = 0; i < slots.length; i++) {
            Slot slot = slots[i];
            if (slot.found.version().hasValue()) {
                writeVersion(slot, end);
            } else if (!copyRow(slot, end) || !convertRow(slot, end)) {
                return Optional.empty();
            }
            end += fieldBytes(slot.messageBytes);
            if (i + 1 == slots.length || slots[i + 1].offset == 0) {
                pieces.add(UnsafeByteOperations.unsafeWrap(slot.piece, 0, end));
                end = 0;
            }
        }
        return Optional.of(ByteString.copyFrom(pieces));
    }

    private boolean copyRow(Slot slot, int at) throws IOException {
        if (!slot.hasRow) {
            KeyVersion version = slot.found.version();
            byte[] key = rows.change(version.getModRevision(), version.getChange());
            return accept(slot, at, table.copy(key, slot.piece, at, slot.capacity));
        }
        if (at != slot.offset) {
            System.arraycopy(slot.piece, slot.offset, slot.piece, at, slot.capacity);
        }
        return true;
    }

    /** Turns a row into an element of the list. Throws, as a parser does, if its fields are damaged. */
    private static boolean convertRow(Slot slot, int at) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(slot.piece, at, slot.capacity);
        if (in.readTag() != STORED_TAG) {
            return false;
        }
        slot.messageBytes = in.readRawVarint32();
        int wholeRow = in.pushLimit(slot.messageBytes);
        in.skipMessage();
        in.checkLastTagWas(0);
        in.popLimit(wholeRow);
        boolean isCanonical = in.getTotalBytesRead() == fieldBytes(slot.messageBytes);
        in.skipMessage();
        in.checkLastTagWas(0);
        slot.piece[at] = LISTED_TAG;
        return isCanonical;
    }

    /** Writes the bytes of {@link Versions#keyValue} with the version's copy of its value, without building the message. */
    private static void writeVersion(Slot slot, int at) throws IOException {
        KeyVersion version = slot.found.version();
        CodedOutputStream out = CodedOutputStream.newInstance(slot.piece, at, slot.capacity);
        out.writeRawByte(LISTED_TAG);
        out.writeUInt32NoTag(slot.messageBytes);
        write(out, KeyValue.KEY_FIELD_NUMBER, slot.found.key());
        write(out, KeyValue.CREATE_REVISION_FIELD_NUMBER, version.getCreateRevision());
        write(out, KeyValue.MOD_REVISION_FIELD_NUMBER, version.getModRevision());
        write(out, KeyValue.VERSION_FIELD_NUMBER, version.getVersion());
        write(out, KeyValue.VALUE_FIELD_NUMBER, version.getValue());
        write(out, KeyValue.LEASE_FIELD_NUMBER, version.getLease());
        out.checkNoSpaceLeft();
    }

    private static void write(CodedOutputStream out, int field, ByteString bytes) throws IOException {
        if (!bytes.isEmpty()) {
            out.writeBytes(field, bytes);
        }
    }

    private static void write(CodedOutputStream out, int field, long number) throws IOException {
        if (number != 0) {
            out.writeInt64(field, number);
        }
    }

    private static int messageBytes(Versions.Found found) {
        KeyVersion version = found.version();
        return size(found.key())
                + size(version.getCreateRevision())
                + size(version.getModRevision())
                + size(version.getVersion())
                + size(version.getValue())
                + size(version.getLease());
    }

    private static int size(ByteString bytes) {
        return bytes.isEmpty() ? 0 : fieldBytes(bytes.size());
    }

    private static int size(long number) {
        return number == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(number);
    }

    /** Size of a field with its length and its tag. All tags here have one byte. */
    private static int fieldBytes(int length) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
    }
}
