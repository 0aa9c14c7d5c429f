package dev.ashlar.raft.log;

import java.nio.ByteBuffer;

/**
 * Records that are written and synced together, in one segment: BEGIN, records, END. Guarded by the lock of the log
 * until it is sealed, immutable afterwards.
 */
final class Batch {
    final Segment segment;
    final int base;
    final long number;
    private BatchMemory memory;
    private ByteBuffer buffer;
    private int length;
    private int records;

    Batch(Segment segment, int base, long number, int endBefore, BatchMemory memory, RecordFormat format) {
        this.segment = segment;
        this.base = base;
        this.number = number;
        this.memory = memory;
        this.buffer = memory.buffer;
        ensureCapacity(RecordFormat.HEADER_BYTES);
        format.writeBare(this.buffer, 0, segment.seed, RecordKind.BEGIN, endBefore, number);
        length = RecordFormat.HEADER_BYTES;
    }

    /** Whether a record fits into the segment, followed by this batch's END and the next batch's BEGIN and END. */
    boolean fits(long bytes) {
        return base + (long) length + bytes + 3L * RecordFormat.HEADER_BYTES <= segment.size;
    }

    boolean isEmpty() {
        return records == 0;
    }

    int end() {
        return base + length;
    }

    /** Adds a record and returns its offset in the segment. */
    int add(RecordFormat format, RecordKind kind, byte type, int group, int term, long index, byte[] payload) {
        int bytes = (int) RecordFormat.size(payload.length);
        ensureCapacity(bytes);
        format.write(buffer, length, segment.seed, kind, type, group, term, index, number, payload);
        length += bytes;
        records++;
        return base + length - bytes;
    }

    void seal(RecordFormat format) {
        ensureCapacity(RecordFormat.HEADER_BYTES);
        format.writeBare(buffer, length, segment.seed, RecordKind.END, 0, number);
        length += RecordFormat.HEADER_BYTES;
        records++;
    }

    /** The bytes to write at {@link #base}. */
    ByteBuffer bytes() {
        return buffer.duplicate().clear().limit(length).slice();
    }

    /** The BEGIN record alone. */
    ByteBuffer begin() {
        return ByteBuffer.allocate(RecordFormat.HEADER_BYTES)
                .put(0, buffer, 0, RecordFormat.HEADER_BYTES)
                .clear();
    }

    boolean holds(LogPosition position) {
        return position.segment() == segment.number && position.offset() >= base && position.offset() < base + length;
    }

    byte[] read(LogPosition position, RecordFormat format) throws LogCorruptException {
        ByteBuffer view = bytes();
        int at = position.offset() - base;
        if (!format.valid(view, at, segment.seed) || RecordFormat.length(view, at) != position.length()) {
            throw LogCorruptException.at(segment.file, position.offset(), "an entry has changed in memory");
        }
        return RecordFormat.payload(view, at);
    }

    /** The header of the entry at an offset of the segment. */
    StoredEntry entry(int offset) {
        return segment.entry(bytes(), offset - base, offset);
    }

    /** The memory of this batch, for reuse or closing once the batch is no longer needed. */
    BatchMemory memory() {
        return memory;
    }

    private void ensureCapacity(int bytes) {
        if (buffer.capacity() - length < bytes) {
            BatchMemory larger = BatchMemory.ofAtLeast(length + bytes);
            larger.buffer.put(0, buffer, 0, length);
            memory.close();
            memory = larger;
            buffer = larger.buffer;
        }
    }
}
