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
import dev.ashlar.etcd.proto.KeyVersionOrBuilder;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Encoder of the field {@code kvs} of a range response, which copies values from the database straight into the
 * response.
 *
 * <ol>
 *   <li>A key whose version has a copy of its value is encoded at once. A list of such keys is complete after its last
 *       key.
 *   <li>Any other value is in the row of its change, which begins with etcd's encoded {@code KeyValue}. The key's
 *       version has the size of that row, so the key gets a slot in advance. The row is copied there, its tag is
 *       replaced, and the next key overwrites its other fields.
 * </ol>
 */
public final class ListEncoder {
    /**
     * Limit for the arrays of a list, unless one key needs more. A native executable maps new pages for each array
     * above 128 KiB, and unmaps them at the next collection, which would take a fifth of the list's CPU time.
     */
    public static final int PIECE_BYTES_MAX = 60 << 10;

    private static final byte STORED_TAG = KeyChange.KV_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final byte LISTED_TAG = RangeResponse.KVS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** Sizes of the arrays for keys that are encoded at once. The largest fills one frame of HTTP/2. */
    private static final int RUN_BYTES_MIN = 2 << 10;

    private static final int RUN_BYTES_MAX = 16 << 10;
    private static final int RUN_GROWTH = 4;

    /** A place in the response: for the row of one change, or for a run of keys that are encoded already. */
    private static final class Slot {
        /** Null for a run. */
        KeyVersion version;
        /** Null for a row. */
        ByteString run;

        byte[] piece;
        int offset;
        int capacity;
        boolean hasRow;
        /** Size of the row's {@code KeyValue}, without its tag and length. */
        int messageBytes;
    }

    private final Table table;
    private final RowKeys rows;
    private final CachedChanges cache;
    private final ReadBudget budget;
    private final List<Slot> slots = new ArrayList<>();
    private int storedRows;
    private long storedBytes;

    private byte[] runs = {};
    private CodedOutputStream out = CodedOutputStream.newInstance(runs);
    private int runOffset;

    ListEncoder(Table table, RowKeys rows, CachedChanges cache, ReadBudget budget) {
        this.table = table;
        this.rows = rows;
        this.cache = cache;
        this.budget = budget;
    }

    /** Adds a key with its value, which counts for the budget. Keeps neither argument, and does not read the table. */
    void add(ByteString key, KeyVersionOrBuilder version) throws IOException {
        if (version.hasValue()) {
            int messageBytes = messageBytes(key, version, version.getValue());
            budget.bytes(messageBytes);
            write(key, version, version.getValue(), messageBytes);
            return;
        }
        endRun();
        Slot slot = new Slot();
        slot.version = version instanceof KeyVersion.Builder builder ? builder.build() : (KeyVersion) version;
        slot.capacity = Math.max(0, version.getBytes());
        slots.add(slot);
        storedRows++;
        storedBytes += slot.capacity;
        // A row is hardly larger than its element of the list, so the rest of the range need not be scanned.
        if (storedBytes > 2 * budget.bytesMax()) {
            throw EtcdError.ANSWER_TOO_LARGE.exception();
        }
    }

    /** Adds a key for {@code keys_only}. */
    void addWithoutValue(ByteString key, KeyVersionOrBuilder version) throws IOException {
        write(key, version, ByteString.EMPTY, messageBytes(key, version, ByteString.EMPTY));
    }

    /**
     * Reads the remaining values, counts them for the budget, and returns the field.
     *
     * @return empty if their rows exceed the budget, or one is missing or not as its version describes it. {@link
     *     Versions#values} then gives the exact result or error
     */
    Optional<ByteString> finish() throws IOException {
        endRun();
        if (storedRows == 0) {
            return Optional.of(
                    ByteString.copyFrom(slots.stream().map(slot -> slot.run).toList()));
        }
        if (storedBytes > budget.bytesMax()) {
            return Optional.empty();
        }
        budget.expect(storedBytes, storedRows);
        allocate();
        Optional<ByteString> encoded = copyRows() ? fill() : Optional.empty();
        if (encoded.isPresent()) {
            slots.stream().filter(slot -> slot.run == null).forEach(slot -> budget.bytes(slot.messageBytes));
        }
        return encoded;
    }

    private void endRun() {
        int end = out.getTotalBytesWritten();
        if (end > runOffset) {
            Slot slot = new Slot();
            slot.capacity = end - runOffset;
            slot.run = UnsafeByteOperations.unsafeWrap(runs, runOffset, slot.capacity);
            slots.add(slot);
            runOffset = end;
        }
    }

    private void allocate() {
        for (int from = 0, to = 0; from < slots.size(); from = to) {
            int size = 0;
            do {
                slots.get(to).offset = size;
                size += slots.get(to++).capacity;
            } while (to < slots.size() && size + slots.get(to).capacity <= PIECE_BYTES_MAX);
            byte[] piece = new byte[size];
            slots.subList(from, to).forEach(slot -> slot.piece = piece);
        }
    }

    /**
     * Fills the slots of rows: from the cache, by scans, and by lookups. Returns whether each row has its expected
     * length.
     */
    private boolean copyRows() throws IOException {
        List<Slot> uncached = slots.stream()
                .filter(slot -> slot.run == null && !cache.copy(slot.version, slot.piece, slot.offset))
                .toList();
        AdjacentValues.read(
                table, rows, uncached.stream().map(slot -> slot.version).toList(), (position, row) -> {
                    Slot slot = uncached.get(position);
                    slot.hasRow = accept(slot, row.copyTo(slot.piece, slot.offset, slot.capacity));
                });
        List<Slot> scattered = uncached.stream().filter(slot -> !slot.hasRow).toList();
        return !new ParallelReads().all(scattered, 1, this::lookUp).contains(false);
    }

    /** Reads the row of one slot. Safe on any thread, since each slot has its own part of its array. */
    private boolean lookUp(Slot slot) throws IOException {
        byte[] key = rows.change(slot.version.getModRevision(), slot.version.getChange());
        return accept(slot, table.copy(key, slot.piece, slot.offset, slot.capacity));
    }

    /** Returns whether a row from the database has the expected length, and then offers it to the cache. */
    private boolean accept(Slot slot, int length) {
        if (length == slot.capacity) {
            cache.offer(slot.version, slot.piece, slot.offset);
        }
        return length == slot.capacity;
    }

    /**
     * Compacts the slots into the response, writing each key directly after the previous one. That position is never
     * beyond the key's own slot, so later slots stay intact.
     */
    private Optional<ByteString> fill() throws IOException {
        List<ByteString> pieces = new ArrayList<>();
        int end = 0;
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.get(i);
            if (slot.run != null) {
                slot.run.copyTo(slot.piece, end);
                end += slot.capacity;
            } else if (convertRow(slot, end)) {
                end += fieldBytes(slot.messageBytes);
            } else {
                return Optional.empty();
            }
            if (i + 1 == slots.size() || slots.get(i + 1).offset == 0) {
                pieces.add(UnsafeByteOperations.unsafeWrap(slot.piece, 0, end));
                end = 0;
            }
        }
        return Optional.of(ByteString.copyFrom(pieces));
    }

    /** Moves a row, and turns it into an element of the list. Throws, as a parser does, if its fields are damaged. */
    private static boolean convertRow(Slot slot, int at) throws IOException {
        if (at != slot.offset) {
            System.arraycopy(slot.piece, slot.offset, slot.piece, at, slot.capacity);
        }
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

    /** Writes an element of the list. */
    private void write(ByteString key, KeyVersionOrBuilder version, ByteString value, int messageBytes)
            throws IOException {
        if (out.spaceLeft() < fieldBytes(messageBytes)) {
            endRun();
            int capacity = Math.clamp((long) RUN_GROWTH * runs.length, RUN_BYTES_MIN, RUN_BYTES_MAX);
            runs = new byte[Math.max(capacity, fieldBytes(messageBytes))];
            out = CodedOutputStream.newInstance(runs);
            runOffset = 0;
        }
        out.writeRawByte(LISTED_TAG);
        out.writeUInt32NoTag(messageBytes);
        writeFields(out, key, version, value);
    }

    /** Writes the bytes of {@link Versions#keyValue} with a value, without building the message. */
    static void writeFields(CodedOutputStream out, ByteString key, KeyVersionOrBuilder version, ByteString value)
            throws IOException {
        write(out, KeyValue.KEY_FIELD_NUMBER, key);
        write(out, KeyValue.CREATE_REVISION_FIELD_NUMBER, version.getCreateRevision());
        write(out, KeyValue.MOD_REVISION_FIELD_NUMBER, version.getModRevision());
        write(out, KeyValue.VERSION_FIELD_NUMBER, version.getVersion());
        write(out, KeyValue.VALUE_FIELD_NUMBER, value);
        write(out, KeyValue.LEASE_FIELD_NUMBER, version.getLease());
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

    private static int messageBytes(ByteString key, KeyVersionOrBuilder version, ByteString value) {
        return size(key)
                + size(version.getCreateRevision())
                + size(version.getModRevision())
                + size(version.getVersion())
                + size(value)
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
