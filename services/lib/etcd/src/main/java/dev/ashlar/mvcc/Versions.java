package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyVersionOrBuilder;

/** Versions of a keyspace's keys, and where their values are. Belongs to the thread that may use the table. */
public final class Versions {
    /**
     * Memory for the older versions of one {@link Window}. {@link #FOUND_BYTES} is the overhead of each version beside
     * its key.
     */
    private static final int WINDOW_BYTES = 256 << 10;

    private static final int FOUND_BYTES = 160;

    /** Fewest keys in a window, since many of them may not have existed at the revision. */
    private static final int WINDOW_KEYS_MIN = 128;

    /** Size of a version's row with the largest copy of a value, unless its content type is long. */
    private static final int ROW_BYTES = Revision.COPIED_VALUE_BYTES_MAX + 256;

    /**
     * Number of versions of one key after which a scan seeks instead of stepping through the rest. Two seeks cost about
     * as much as this many steps.
     */
    private static final int STEPS_IN_KEY_MAX = 16;

    /** Keys that {@link #newestOf} reads at once. Their versions take little more than a mebibyte. */
    private static final int BATCH_KEYS_MAX = 1_024;

    /** Version of a key. */
    public record Found(ByteString key, KeyVersion version) {}

    /** Receiver of keys in their order. Must not read the table. */
    interface Visitor {
        /** Returns whether the search goes on. */
        boolean visit(Found found) throws IOException;
    }

    /** As {@link Visitor}, for a version that is valid only during the call. */
    interface Peek {
        boolean visit(ByteString key, KeyVersionOrBuilder version) throws IOException;
    }

    private final Table table;
    private final RowKeys rows;
    private final ReadBudget budget;

    Versions(Table table, RowKeys rows, ReadBudget budget) {
        this.table = table;
        this.rows = rows;
        this.budget = budget;
    }

    /** The newest version of a key; empty when the key does not exist. */
    public Optional<KeyVersion> newest(ByteString key) throws IOException {
        Optional<byte[]> row = table.get(rows.newest(key));
        return row.isEmpty() ? Optional.empty() : Optional.of(version(row.get()));
    }

    /** Receiver of the newest version of the key at a position in a list. May change that key, but no other. */
    interface Listed {
        void visit(int position, Optional<KeyVersion> newest) throws IOException;
    }

    /** Visits what {@link #newest(ByteString)} returns for each key. Ascending keys are read together. */
    void newestOf(List<ByteString> keys, Listed visitor) throws IOException {
        for (int position = 0; position < keys.size(); ) {
            List<byte[]> batch = new ArrayList<>();
            for (ByteString key : keys.subList(position, Math.min(keys.size(), position + BATCH_KEYS_MAX))) {
                byte[] row = rows.newest(key);
                // A key that comes twice must be read again after its first visit.
                if (!batch.isEmpty() && Arrays.compareUnsigned(batch.getLast(), row) >= 0) {
                    break;
                }
                batch.add(row);
            }
            for (Optional<byte[]> row : table.getAll(batch)) {
                visitor.visit(position++, row.isEmpty() ? Optional.empty() : Optional.of(version(row.get())));
            }
        }
    }

    /** The version that a change has made; empty when a compaction has deleted it. */
    Optional<KeyVersion> madeBy(ByteString key, long revision, int change) throws IOException {
        Optional<KeyVersion> newest = newest(key);
        if (newest.isPresent()
                && newest.get().getModRevision() == revision
                && newest.get().getChange() == change) {
            return newest;
        }
        Optional<byte[]> row = table.get(rows.older(key, revision, change));
        return row.isEmpty() ? Optional.empty() : Optional.of(version(row.get()));
    }

    /** Parses a row, which must not be changed afterwards: the version's value is a part of it, not a copy. */
    public static KeyVersion version(byte[] row) throws InvalidProtocolBufferException {
        return KeyVersion.parser().parseFrom(aliasing(UnsafeByteOperations.unsafeWrap(row)));
    }

    /** As {@link #version}, for the row of a change. */
    public static KeyChange parseChange(byte[] row) throws InvalidProtocolBufferException {
        return KeyChange.parser().parseFrom(aliasing(UnsafeByteOperations.unsafeWrap(row)));
    }

    private static CodedInputStream aliasing(ByteString row) {
        CodedInputStream in = row.newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    /** A version without the copy of its value. */
    static KeyVersion withoutValue(KeyVersion version) {
        return version.hasValue() ? version.toBuilder().clearValue().build() : version;
    }

    /** Length of a version's row up to the copy of its value. That part is a valid row too. */
    public static int bytesWithoutValue(byte[] row) {
        CodedInputStream in = CodedInputStream.newInstance(row);
        int length = 0;
        try {
            for (int tag = in.readTag(); tag != 0 && tag >>> 3 != KeyVersion.VALUE_FIELD_NUMBER; tag = in.readTag()) {
                in.skipField(tag);
                length = in.getTotalBytesRead();
            }
            return length;
        } catch (IOException damaged) {
            return row.length; // Whoever parses the row reports it.
        }
    }

    /** A key with the value that it had in a version. Charges the read budget. */
    public KeyValue value(ByteString key, KeyVersion version) throws IOException {
        KeyValue value = read(key, version).orElseThrow(() -> missing(version));
        budget.bytes(value.getSerializedSize());
        return value;
    }

    /** As {@link #value}, for the keys of a list. */
    List<KeyValue> values(List<Found> keys) throws IOException {
        KeyValue[] values = new KeyValue[keys.size()];
        if (!budget.isForCommands()) {
            AdjacentValues.read(table, rows, keys.stream().map(Found::version).toList(), (position, row) -> {
                values[position] = parseChange(row.bytes()).getKv();
                budget.bytes(values[position].getSerializedSize());
            });
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) {
                values[i] = value(keys.get(i).key(), keys.get(i).version());
            }
        }
        return Arrays.asList(values);
    }

    /** A key with the value that it had in a version; empty when a compaction has deleted the value. */
    Optional<KeyValue> read(ByteString key, KeyVersion version) throws IOException {
        return version.hasValue()
                ? Optional.of(
                        keyValue(key, version).setValue(version.getValue()).build())
                : change(version.getModRevision(), version.getChange()).map(KeyChange::getKv);
    }

    /** Whether a version has this value. */
    boolean hasValue(ByteString key, KeyVersion version, ByteString value) throws IOException {
        return read(key, version).orElseThrow(() -> missing(version)).getValue().equals(value);
    }

    static IOException missing(KeyVersion version) {
        return new IOException("the value of revision " + version.getModRevision() + " is missing");
    }

    /** Builds etcd's {@code KeyValue} for a version, without the value. */
    static KeyValue.Builder keyValue(ByteString key, KeyVersionOrBuilder version) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setCreateRevision(version.getCreateRevision())
                .setModRevision(version.getModRevision())
                .setVersion(version.getVersion())
                .setLease(version.getLease());
    }

    /** A change; empty when a compaction has deleted it. */
    Optional<KeyChange> change(long revision, int change) throws IOException {
        Optional<byte[]> row = table.get(rows.change(revision, change));
        return row.isEmpty() ? Optional.empty() : Optional.of(parseChange(row.get()));
    }

    /** Visits the keys that exist in a range. */
    void newestIn(KeyRange range, Visitor visitor) throws IOException {
        if (range.isOneKey()) {
            budget.row();
            Optional<KeyVersion> newest = newest(range.key());
            if (newest.isPresent()) {
                visitor.visit(new Found(range.key(), newest.get()));
            }
        } else if (!range.isEmpty()) {
            table.scan(range.low(rows, RowKeys.NEWEST), range.high(rows, RowKeys.NEWEST), (row, value) -> {
                budget.row();
                return visitor.visit(new Found(RowKeys.keyOfNewest(row), version(value)));
            });
        }
    }

    /** As {@link #newestIn(KeyRange, Visitor)}, through one buffer and one builder for all keys. */
    void peekNewest(KeyRange range, Peek visitor) throws IOException {
        byte[] buffer = new byte[ROW_BYTES];
        KeyVersion.Builder version = KeyVersion.newBuilder();
        table.scanLazily(range.low(rows, RowKeys.NEWEST), range.high(rows, RowKeys.NEWEST), (row, value) -> {
            budget.row();
            int length = value.copyTo(buffer, 0, ROW_BYTES);
            CodedInputStream in =
                    aliasing(UnsafeByteOperations.unsafeWrap(length <= ROW_BYTES ? buffer : value.bytes(), 0, length));
            version.clear().mergeFrom(in);
            in.checkLastTagWas(0);
            return visitor.visit(RowKeys.keyOfNewest(row), version);
        });
    }

    /** Counts up to {@code max} keys that exist in a range, without reading their versions. */
    long countNewest(KeyRange range, long max) throws IOException {
        long[] keys = {0};
        table.scanLazily(range.low(rows, RowKeys.NEWEST), range.high(rows, RowKeys.NEWEST), (_, _) -> {
            budget.row();
            return ++keys[0] < max;
        });
        return keys[0];
    }

    /** As {@link CountChange#keysAt}. */
    OptionalLong countFrom(RangeCounts.Counted earlier, long revision) throws IOException {
        return CountChange.keysAt(revision, earlier, table, rows);
    }

    /** Keys that exist in a range, without the copies of their values. */
    public List<Found> newestIn(KeyRange range) throws IOException {
        List<Found> found = new ArrayList<>();
        newestIn(range, one -> {
            budget.retain(one.key().size() + FOUND_BYTES);
            return found.add(new Found(one.key(), withoutValue(one.version())));
        });
        return found;
    }

    /**
     * The keys of a range, for a caller that reads their values in order. The list ends with the key at which reading
     * the values is certain to exceed the budget. The other keys are still counted, since their number decides whether
     * a command is refused.
     */
    List<Found> readableIn(KeyRange range) throws IOException {
        List<Found> found = new ArrayList<>();
        long[] keyBytes = {0};
        newestIn(range, one -> {
            budget.retain(one.key().size() + FOUND_BYTES);
            if (keyBytes[0] <= budget.bytesMax()) {
                keyBytes[0] += one.key().size();
                found.add(new Found(one.key(), withoutValue(one.version())));
            }
            return true;
        });
        return found;
    }

    /**
     * Visits the keys that existed in a range at a revision. Memory and time depend on the visited keys, not on the
     * size of the range.
     *
     * @param wantedKeys how many keys the visitor will take at most, which limits the read-ahead. A command must pass
     *     {@link Long#MAX_VALUE}: the number of rows that it visits is part of the data format
     */
    void at(long revision, KeyRange range, long wantedKeys, Visitor visitor) throws IOException {
        if (range.isOneKey() && !budget.isForCommands()) {
            Optional<KeyVersion> unchanged = newest(range.key()).filter(newest -> newest.getModRevision() <= revision);
            if (unchanged.isPresent()) {
                visitor.visit(new Found(range.key(), unchanged.get()));
                return;
            }
        }
        Optional<KeyRange> rest = Optional.of(range).filter(keys -> !keys.isEmpty());
        while (rest.isPresent()) {
            Window window = new Window(revision, rest.get(), Math.max(WINDOW_KEYS_MIN, wantedKeys));
            rest = window.visit(visitor) ? window.rest() : Optional.empty();
        }
    }

    /** The first part of a range, whose older versions fit into memory. */
    private final class Window {
        private final long revision;
        private final KeyRange range;
        /** The last older version of each key up to the revision, without deletions. */
        private final Deque<Found> older = new ArrayDeque<>();
        /** First key after the window; empty when the window ends with the range. */
        private Optional<ByteString> next = Optional.empty();

        private ByteString lastKey = ByteString.EMPTY;
        private int stepsInKey;
        private long bytes;
        private long keysLeft;
        private boolean goesOn = true;

        Window(long revision, KeyRange range, long keysMax) throws IOException {
            this.keysLeft = keysMax;
            this.revision = revision;
            this.range = range;
            byte[] high = range.high(rows, RowKeys.OLDER);
            table.scan(range.low(rows, RowKeys.OLDER), high, this::add);
            while (shouldSeek()) {
                stepsInKey = 0;
                table.scanBackward(rows.older(lastKey, 0, 0), rows.older(lastKey, revision + 1, 0), (row, value) -> {
                    keep(lastKey, value);
                    return false;
                });
                table.scan(rows.older(lastKey, Long.MAX_VALUE, 0), high, this::add);
            }
            // A compacted version may outlive the deletion that followed it, for the history of /v1/kv.
            older.removeIf(found -> found.version().getDeleted()
                    || (found.version().getReplacedAt() != 0 && found.version().getReplacedAt() <= revision));
        }

        /**
         * Whether to seek past the remaining versions of a key. A command never seeks: the number of rows that it
         * visits decides its result, which is part of the data format.
         */
        private boolean shouldSeek() {
            return stepsInKey == STEPS_IN_KEY_MAX && !budget.isForCommands();
        }

        private boolean add(byte[] row, byte[] value) throws IOException {
            ByteString key = RowKeys.keyOfOlder(row);
            if (!key.equals(lastKey)) {
                if (bytes >= WINDOW_BYTES || keysLeft-- == 0) {
                    next = Optional.of(key);
                    return false;
                }
                lastKey = key;
                stepsInKey = 0;
                bytes += key.size() + FOUND_BYTES;
            }
            keep(key, value);
            stepsInKey++;
            return !shouldSeek();
        }

        private void keep(ByteString key, byte[] value) throws IOException {
            budget.row();
            KeyVersion version = version(value);
            if (version.getModRevision() <= revision) {
                if (!older.isEmpty() && older.peekLast().key().equals(key)) {
                    older.removeLast();
                }
                older.add(new Found(key, version));
            }
        }

        /** Returns whether the visitor wants more keys. */
        boolean visit(Visitor visitor) throws IOException {
            newestIn(new KeyRange(range.key(), next.orElse(range.end())), newest -> {
                while (goesOn && order(older.peek(), newest) < 0) {
                    goesOn = visitor.visit(older.remove());
                }
                Found before = order(older.peek(), newest) == 0 ? older.remove() : null;
                Found then = newest.version().getModRevision() <= revision ? newest : before;
                if (goesOn && then != null) {
                    goesOn = visitor.visit(then);
                }
                return goesOn;
            });
            while (goesOn && !older.isEmpty()) {
                goesOn = visitor.visit(older.remove());
            }
            return goesOn;
        }

        Optional<KeyRange> rest() {
            return next.map(key -> new KeyRange(key, range.end()));
        }
    }

    private static int order(Found older, Found newest) {
        return older == null ? 1 : KeyRange.compare(older.key(), newest.key());
    }
}
