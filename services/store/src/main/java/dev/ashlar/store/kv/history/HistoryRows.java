package dev.ashlar.store.kv.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Rows;

/**
 * Part of a shard's history: rows in order. A large stored row comes in parts, each in the form of a row. Immutable.
 *
 * @param revision revision of the shard when the rows were read
 * @param compacted whether the requested events are no longer in the history; there are no rows then
 */
public record HistoryRows(List<Row> rows, long revision, boolean compacted) {
    /**
     * Row whose first event has the revision {@code first}.
     *
     * @param laterKeys for a part of a large row, the {@linkplain LaterKeys#nearest nearest keys} of the later parts;
     *     no keys when the row ends its log entry
     */
    @SuppressWarnings("ArrayRecordComponent") // The bytes come from the database, and nobody changes them.
    public record Row(long first, byte[] bytes, List<String> laterKeys) {
        /** Revision of the row's last event. */
        public long last() throws IOException {
            ByteReader in = new ByteReader(bytes, 0, bytes.length);
            in.varint();
            return Rows.good(in, first + in.varint() - 1);
        }

        /** Time of the row's events by the clock of the shard, in milliseconds since 1970. */
        public long timeMs() throws IOException {
            ByteReader in = new ByteReader(bytes, 0, bytes.length);
            return Rows.good(in, in.varint());
        }

        /** Adds the row's events after a revision to a list, in order. */
        public void addTo(List<HistoryEvent> events, long revision) throws IOException {
            ByteReader in = new ByteReader(bytes, 0, bytes.length);
            in.varint();
            long count = in.varint();
            for (long i = 0; i < count; i++) {
                HistoryEvent event = event(in, first + i);
                if (event.revision() > revision) {
                    events.add(event);
                }
            }
            if (!in.finished()) {
                throw new IOException("a row of the history is not what this version wrote");
            }
        }
    }

    /** Values of the first byte of the encoded form. */
    private static final int COMPACTED = 1;

    private static final int WITH_LATER_KEYS = 2;

    private static final HistoryEvent.Kind[] KINDS = HistoryEvent.Kind.values();

    /** Returns the events after a revision: one for each revision, without a gap. */
    public List<HistoryEvent> after(long revision) throws IOException {
        List<HistoryEvent> events = new ArrayList<>();
        for (Row row : rows) {
            int from = events.size();
            row.addTo(events, revision);
            LaterKeys.annotate(events.subList(from, events.size()), row.laterKeys());
        }
        return events;
    }

    private static HistoryEvent event(ByteReader in, long revision) throws IOException {
        int kind = in.one();
        String key = in.text(Limits.KEY_BYTES_MAX);
        if (in.bad() || kind >= KINDS.length) {
            throw new IOException("a row of the history is not what this version wrote");
        }
        if (KINDS[kind] != HistoryEvent.Kind.PUT) {
            return new HistoryEvent(revision, KINDS[kind], key, Optional.empty());
        }
        byte[] row = in.block(Limits.STORED_VALUE_BYTES_MAX + Rows.HEADER_BYTES);
        return new HistoryEvent(revision, KINDS[kind], key, Optional.of(Rows.item(key, row)));
    }

    /** Encodes the rows of the local replica for another store. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter(
                32 + rows.stream().mapToInt(row -> row.bytes().length + 16).sum());
        out.one(compacted ? COMPACTED : WITH_LATER_KEYS);
        out.varint(revision);
        for (Row row : rows) {
            out.varint(row.first());
            out.block(row.bytes());
            out.varint(row.laterKeys().size());
            row.laterKeys().forEach(out::text);
        }
        return out.toBytes();
    }

    /** Decodes what {@link #encode} returned; empty when the bytes are not valid. */
    public static Optional<HistoryRows> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int form = in.one();
        long revision = in.varint();
        List<Row> rows = new ArrayList<>();
        while (!in.bad() && !in.finished()) {
            long first = in.varint();
            byte[] row = in.block(bytes.length);
            rows.add(new Row(first, row, keys(in)));
        }
        boolean isValid = !in.bad() && (form == COMPACTED || form == WITH_LATER_KEYS);
        return isValid ? Optional.of(new HistoryRows(rows, revision, form == COMPACTED)) : Optional.empty();
    }

    private static List<String> keys(ByteReader in) {
        List<String> keys = new ArrayList<>();
        for (long left = in.varint(); left > 0 && !in.bad(); left--) {
            keys.add(in.text(Limits.KEY_BYTES_MAX));
        }
        return keys;
    }
}
