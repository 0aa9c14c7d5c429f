package dev.ashlar.store.kv.history;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.rocksdb.RocksIterator;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.state.TurnBatch;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * History of a shard's mutations, for watches.
 *
 * <ol>
 *   <li>Every mutation adds one event, and the events of one log entry form one row: {@code varint time, varint count},
 *       then for each event its kind, its key, and for a put the item as it is stored. Revisions have no gaps, so the
 *       row's key, the revision of its first event, gives the revisions of all its events.
 *   <li>From data format 4 on, a put has a {@link ValueReference} in place of its item. In a row with such events, the
 *       time is followed by a 0 and by the row's size including the referenced values. {@link #read} fills the values
 *       in.
 *   <li>The history is part of the applied state: every replica has the same history, a snapshot carries it, and a
 *       restart keeps it.
 *   <li>The history keeps the newest events, up to a number, a size and an age by the shard's time. Older events are
 *       deleted row by row when an entry is applied, a bounded number at a time. So the content depends on the log
 *       alone (S3). The newest row always stays.
 * </ol>
 *
 * <p>Applying thread only, except {@link #read}.
 */
public final class History {
    /**
     * Limits of the history, which keeps the newest events within all three. All replicas must have the same limits.
     */
    public record Window(long eventsMax, long bytesMax, long ageMs) {
        public static final Window DEFAULT =
                new Window(Limits.HISTORY_EVENTS_MAX, Limits.HISTORY_BYTES_MAX, Limits.HISTORY_WINDOW_MS);
    }

    /** Access to the written rows. */
    public interface Database {
        List<RowMeta> walk(Walk walk) throws IOException;

        /** Function that reads rows for {@link Database#walk}. */
        @FunctionalInterface
        interface Walk {
            List<RowMeta> run(RocksIterator iterator) throws IOException;
        }
    }

    /** Header of a history row. {@code bytes} includes the values that the row refers to. */
    public record RowMeta(long first, long count, long bytes, long timeMs) {}

    private static final int PRUNED_PER_ENTRY_MAX = 512;
    private static final int LOOK_AHEAD_ROWS = 512;
    private static final int CHUNK_BYTES = 32 << 10;

    /** Size above which readers get a row in parts. The row of a range deletion has up to 49 MiB. */
    static final int PART_BYTES = 4 << 20;

    /** RocksDB cannot read from the middle of a row, so this lock lets only one thread at a time load a large row. */
    static final Object LARGE_READ = new Object();
    /** Limit for one refill of {@link #oldest}. Rows are read whole, and the applying thread waits meanwhile. */
    private static final int LOOK_AHEAD_BYTES = 1 << 20;

    /** Maximum length of four varints. */
    static final int HEADER_BYTES = 40;

    /** Event kind of a put with a {@link ValueReference}. It follows the ordinals of {@link HistoryEvent.Kind}. */
    private static final int REFERENCE = 4;

    private final Window window;
    private final Database database;
    /**
     * Headers of the oldest rows, without a gap. This cache saves a read per entry. It can be rebuilt from the rows.
     */
    private final Deque<RowMeta> oldest = new ArrayDeque<>();
    /** Rows of this turn, which the database does not have yet. */
    private final List<RowMeta> turn = new ArrayList<>();

    /** The earlier events of a large entry. One growing array would take up to three times their size. */
    private final List<byte[]> chunks = new ArrayList<>();

    private ByteWriter events = new ByteWriter(1024);
    private long first;
    private long count;
    private boolean hasReferences;
    private long referredBytes;

    public History(Window window, Database database) {
        this.window = window;
        this.database = database;
    }

    /** Must be called when all rows were replaced. */
    public void reset() {
        oldest.clear();
        turn.clear();
        chunks.clear();
        events = new ByteWriter(1024);
        count = 0;
        hasReferences = false;
        referredBytes = 0;
    }

    /** Must be called when the turn was written. */
    public void written() {
        turn.clear();
    }

    void put(long revision, byte[] name, byte[] item) {
        add(HistoryEvent.Kind.PUT, revision, name);
        events.block(item);
    }

    void put(long revision, byte[] name, ValueReference value) {
        add(REFERENCE, revision, name);
        value.write(events);
        hasReferences = true;
        referredBytes += value.valueBytes();
    }

    /** @param name key, or name of a lock */
    public void add(HistoryEvent.Kind kind, long revision, byte[] name) {
        add(kind.ordinal(), revision, name);
    }

    private void add(int kind, long revision, byte[] name) {
        if (count++ == 0) {
            first = revision;
        }
        if (events.size() >= CHUNK_BYTES) {
            chunks.add(events.toBytes());
            events = new ByteWriter(2 * CHUNK_BYTES);
        }
        events.one(kind);
        events.block(name);
    }

    /**
     * Writes the row of an entry, and deletes the rows beyond the limits. Returns whether the counters have changed.
     */
    public boolean endOfEntry(ShardCounters counters, TurnBatch batch) throws IOException {
        boolean written = count > 0;
        if (written) {
            int plainBytes = ByteWriter.varintBytes(counters.timeMs) + ByteWriter.varintBytes(count) + events.size();
            for (byte[] chunk : chunks) {
                plainBytes += chunk.length;
            }
            long bytes = plainBytes + referredBytes;
            ByteWriter row = new ByteWriter(plainBytes + (hasReferences ? 1 + ByteWriter.varintBytes(bytes) : 0));
            row.varint(counters.timeMs);
            if (hasReferences) {
                row.varint(0);
                row.varint(bytes);
            }
            row.varint(count);
            chunks.forEach(row::raw);
            chunks.clear();
            row.raw(events);
            batch.put(Rows.history(first), row.toBytes());
            turn.add(new RowMeta(first, count, bytes, counters.timeMs));
            if (counters.historyFirst == 0) {
                counters.historyFirst = first;
            }
            counters.historyBytes += bytes;
            events.clear();
            count = 0;
            hasReferences = false;
            referredBytes = 0;
        }
        long before = counters.historyBytes;
        prune(counters, batch);
        return written || counters.historyBytes != before;
    }

    /**
     * Deletes all events, after which revisions may have a gap. Returns false, and deletes nothing, when the history is
     * too large for one log entry to delete. That decision uses only replicated counters, so it is the same on every
     * replica.
     */
    public boolean forget(ShardCounters counters, TurnBatch batch) throws IOException {
        long kept = counters.historyFirst == 0 ? 0 : counters.revision - count - counters.historyFirst + 1;
        if (kept > PRUNED_PER_ENTRY_MAX || counters.historyBytes > LOOK_AHEAD_BYTES) {
            return false;
        }
        while (kept > 0) {
            RowMeta row = oldest(counters.historyFirst, counters.revision - count);
            batch.delete(Rows.history(row.first()));
            counters.historyFirst = row.first() + row.count();
            oldest.removeFirst();
            kept -= row.count();
        }
        counters.historyFirst = 0;
        counters.historyBytes = 0;
        reset();
        return true;
    }

    private void prune(ShardCounters counters, TurnBatch batch) throws IOException {
        for (int i = 0; i < PRUNED_PER_ENTRY_MAX && counters.historyFirst != 0; i++) {
            RowMeta row = oldest(counters.historyFirst, counters.revision);
            boolean newest = row.first() + row.count() > counters.revision;
            boolean over = counters.revision - row.first() + 1 > window.eventsMax()
                    || counters.historyBytes > window.bytesMax()
                    || row.timeMs() + window.ageMs() <= counters.timeMs;
            if (newest || !over) {
                return;
            }
            batch.delete(Rows.history(row.first()));
            counters.historyFirst = row.first() + row.count();
            counters.historyBytes -= row.bytes();
            oldest.removeFirst();
        }
    }

    private RowMeta oldest(long from, long revision) throws IOException {
        if (oldest.isEmpty()) {
            long written = turn.isEmpty() ? revision : turn.getFirst().first() - 1;
            oldest.addAll(database.walk(iterator -> metas(iterator, from, written)));
        }
        if (oldest.isEmpty()) {
            turn.stream().filter(row -> row.first() >= from).forEach(oldest::add);
        }
        if (oldest.isEmpty() || oldest.getFirst().first() != from) {
            throw new IOException("the history has no row for revision " + from);
        }
        return oldest.getFirst();
    }

    private static List<RowMeta> metas(RocksIterator iterator, long from, long writtenRevision) throws IOException {
        List<RowMeta> metas = new ArrayList<>();
        byte[] header = new byte[HEADER_BYTES];
        int bytes = 0;
        iterator.seek(Rows.history(from));
        while (at(iterator)) {
            int size = iterator.value(header);
            RowMeta row = meta(iterator.key(), new ByteReader(header, 0, Math.min(size, header.length)), size);
            metas.add(row);
            bytes += size;
            // Stop at the newest row: a further step would read a needless block, or iterate over tombstones.
            boolean newest = row.first() + row.count() > writtenRevision;
            if (newest || metas.size() == LOOK_AHEAD_ROWS || bytes >= LOOK_AHEAD_BYTES) {
                break;
            }
            iterator.next();
        }
        return metas;
    }

    /** Reads the beginning of a row of {@code size} bytes, up to its events. */
    static RowMeta meta(byte[] key, ByteReader in, int size) throws IOException {
        long timeMs = in.varint();
        long count = in.varint();
        long bytes = count == 0 ? in.varint() : size;
        return Rows.good(in, new RowMeta(Rows.historyFirst(key), count == 0 ? in.varint() : count, bytes, timeMs));
    }

    static boolean at(RocksIterator iterator) {
        return iterator.isValid() && iterator.key()[0] == Rows.HISTORY;
    }

    /**
     * Reads rows, beginning with the row that has the event after {@code after}, until they reach {@code bytesMax}. A
     * row above {@link #PART_BYTES} is returned in parts, one for each call. Any thread may call this.
     */
    public static HistoryRows read(RocksIterator iterator, long after, int bytesMax) throws IOException {
        ShardCounters counters = counters(iterator);
        List<HistoryRows.Row> rows = new ArrayList<>();
        if (after >= counters.revision) {
            return new HistoryRows(rows, counters.revision, false);
        }
        if (counters.historyFirst == 0 || after + 1 < counters.historyFirst) {
            return new HistoryRows(rows, counters.revision, true);
        }
        List<StoredRow> stored = new ArrayList<>();
        byte[] header = new byte[HEADER_BYTES];
        long bytes = 0;
        iterator.seekForPrev(Rows.history(after + 1));
        for (long last = after; last < counters.revision && bytes < bytesMax; ) {
            // Never step beyond the newest row. The rows after it, such as those of released locks, may all be
            // tombstones, and iterating over them would cost more than the whole read.
            if (!at(iterator)) {
                throw new IOException("the history has no row for revision " + (last + 1));
            }
            int size = iterator.value(header);
            if (meta(iterator.key(), new ByteReader(header, 0, Math.min(size, header.length)), size)
                            .bytes()
                    > PART_BYTES) {
                if (stored.isEmpty()) {
                    return new HistoryRows(List.of(part(iterator, after)), counters.revision, false);
                }
                break;
            }
            byte[] value = iterator.value();
            ByteReader events = new ByteReader(value, 0, value.length);
            RowMeta row = meta(iterator.key(), events, value.length);
            if (!stored.isEmpty() && row.first() != last + 1) {
                throw new IOException("the history has no row for revision " + (last + 1));
            }
            bytes += row.bytes();
            stored.add(new StoredRow(row, events));
            last = row.first() + row.count() - 1;
            if (last < counters.revision) {
                iterator.next();
            }
        }
        ValueReference.Reader values = new ValueReference.Reader(iterator);
        for (StoredRow row : stored) {
            rows.add(row.withValues(values, List.of()));
        }
        return new HistoryRows(rows, counters.revision, false);
    }

    static ShardCounters counters(RocksIterator iterator) throws IOException {
        iterator.seek(Rows.COUNTERS);
        boolean counted = iterator.isValid() && Arrays.equals(iterator.key(), Rows.COUNTERS);
        return counted ? ShardCounters.read(iterator.value()) : new ShardCounters();
    }

    /** Reads the events after a revision from the large row at the iterator, as a row of about {@link #PART_BYTES}. */
    private static HistoryRows.Row part(RocksIterator iterator, long after) throws IOException {
        synchronized (LARGE_READ) {
            byte[] value = iterator.value();
            ByteReader events = new ByteReader(value, 0, value.length);
            RowMeta whole = meta(iterator.key(), events, value.length);
            long end = whole.first() + whole.count();
            if (after + 1 >= end) {
                throw new IOException("the history has no row for revision " + (after + 1));
            }
            for (long revision = whole.first(); revision <= after; revision++) {
                skipEvent(events, Optional.empty());
            }
            int from = events.position();
            long count = 0;
            long bytes = 0;
            NavigableSet<String> keys = new TreeSet<>();
            for (; after + 1 + count < end && bytes < PART_BYTES; count++) {
                bytes += skipEvent(events, Optional.of(keys::add));
            }
            int to = events.position();
            LaterKeys later = new LaterKeys(keys);
            for (long revision = after + 1 + count; revision < end; revision++) {
                skipEvent(events, Optional.of(later::add));
            }
            RowMeta part = Rows.good(events, new RowMeta(after + 1, count, HEADER_BYTES + bytes, whole.timeMs()));
            return new StoredRow(part, new ByteReader(value, from, to))
                    .withValues(new ValueReference.Reader(iterator), later.nearest());
        }
    }

    /**
     * Skips an event, and returns its size including the value that it refers to.
     *
     * @param keys gets the key of a put or a deletion
     */
    static long skipEvent(ByteReader events, Optional<Consumer<String>> keys) throws IOException {
        int from = events.position();
        int kind = events.one();
        if (keys.isPresent() && (kind == REFERENCE || kind <= HistoryEvent.Kind.DELETE.ordinal())) {
            keys.get().accept(events.text(Limits.KEY_BYTES_MAX));
        } else {
            events.skipBlock();
        }
        long referred = kind == REFERENCE ? ValueReference.read(events).valueBytes() : 0;
        if (kind == HistoryEvent.Kind.PUT.ordinal()) {
            events.skipBlock();
        }
        return referred + events.position() - from;
    }

    /**
     * Skips rows without a put or a deletion of a wanted key, and reads no values. Stops after {@code bytesMax} bytes,
     * and before a row that is too large, damaged or after a gap, which it leaves to {@link #read}. Any thread may call
     * this.
     *
     * @param to last revision of interest, which the history must have
     * @return a revision from {@code after} to {@code to}, up to which no event after {@code after} is wanted
     */
    public static long skip(RocksIterator iterator, long after, long to, Predicate<String> wanted, int bytesMax)
            throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        List<String> keys = new ArrayList<>();
        Optional<Consumer<String>> collect = Optional.of(keys::add);
        long passed = after;
        iterator.seekForPrev(Rows.history(after + 1));
        for (long bytes = 0; bytes < bytesMax && at(iterator); iterator.next()) {
            int size = iterator.value(header);
            if (size > bytesMax) {
                break;
            }
            ByteReader events = new ByteReader(iterator.value(), 0, size);
            RowMeta row = meta(iterator.key(), events, size);
            long last = row.first() + row.count() - 1;
            keys.clear();
            for (long i = 0; i < row.count() && !events.bad(); i++) {
                skipEvent(events, collect);
            }
            if (events.bad()
                    || row.first() > passed + 1
                    || last <= passed
                    || keys.stream().anyMatch(wanted)) {
                break;
            }
            if (last >= to) {
                return to;
            }
            passed = last;
            bytes += size;
        }
        return passed;
    }

    /** Row whose events are still to be read. */
    record StoredRow(RowMeta meta, ByteReader events) {
        /**
         * Resolves the value references, and returns the row as readers and other stores get it: each put with its
         * whole item.
         */
        HistoryRows.Row withValues(ValueReference.Reader values, List<String> laterKeys) throws IOException {
            ByteWriter out = new ByteWriter((int) meta.bytes());
            out.varint(meta.timeMs());
            out.varint(meta.count());
            for (long i = 0; i < meta.count(); i++) {
                int kind = events.one();
                out.one(kind == REFERENCE ? HistoryEvent.Kind.PUT.ordinal() : kind);
                out.block(events.block(Limits.KEY_BYTES_MAX));
                if (kind == REFERENCE) {
                    ValueReference reference = ValueReference.read(events);
                    out.varint((long) reference.header().length + reference.valueBytes());
                    out.raw(reference.header());
                    out.raw(values.value(reference).toByteArray());
                } else if (kind == HistoryEvent.Kind.PUT.ordinal()) {
                    out.block(events.block(Integer.MAX_VALUE));
                }
            }
            return Rows.good(events, new HistoryRows.Row(meta.first(), out.toBytes(), laterKeys));
        }
    }
}
