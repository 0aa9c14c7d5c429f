package dev.ashlar.raft.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Effects of a turn. The batch holds the arrays that it is given, which must not be changed afterwards, so a row is on
 * the heap once.
 *
 * <p>A small batch reaches RocksDB in its serialized form, by one native call instead of one per key. RocksDB uses the
 * same form in its log files, so it is stable: a sequence number (8 bytes, 0), a count (4 bytes, little endian), then for
 * each record a tag, the key and the value, each with a varint length.
 *
 * <p>Belongs to the thread that applies entries.
 */
public final class TurnBatch {
    private static final int HEADER_BYTES = 12;
    private static final int COUNT_OFFSET = 8;
    private static final byte TAG_DELETE = 0;
    private static final byte TAG_PUT = 1;
    private static final int SERIALIZED_BYTES_MAX = 128 << 10;

    /** A larger batch is serialized too if its rows are short, since the native call then costs more than the copy. */
    private static final int SHORT_ROW_BYTES_MAX = 256;

    private static final int SERIALIZED_SHORT_ROWS_BYTES_MAX = 4 << 20;

    /** Heap that a row takes beside its key and its value. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    /** Changed rows that a state machine keeps in a structure of its own, and forgets once they are written. */
    public interface Source {
        int count();

        /** Size of all keys and values. */
        long bytes();

        /** Visits each key with its value, which is null for a deletion. */
        void forEach(BiConsumer<byte[], byte[]> visitor);
    }

    private final List<Source> sources = new ArrayList<>();

    /** Keys and values in turn; null is the value of a deletion. */
    private List<byte[]> rows = new ArrayList<>();

    private long bytes;

    /** Makes the rows of a source part of every turn. No other part of the batch may have their keys. */
    public void include(Source source) {
        sources.add(source);
    }

    /** Writes a key. */
    public void put(byte[] key, byte[] value) {
        rows.add(key);
        rows.add(value);
        bytes += (long) key.length + value.length;
    }

    /** Deletes a key, which need not exist. */
    public void delete(byte[] key) {
        rows.add(key);
        rows.add(null);
        bytes += key.length;
    }

    boolean isEmpty() {
        return count() == 0;
    }

    /** Number of rows. */
    public int count() {
        int count = rows.size() / 2;
        for (Source source : sources) {
            count += source.count();
        }
        return count;
    }

    /** Heap that the rows take. */
    public long sizeBytes() {
        long size = bytes + (long) ROW_OVERHEAD_BYTES * count();
        for (Source source : sources) {
            size += source.bytes();
        }
        return size;
    }

    void clear() {
        rows = new ArrayList<>();
        bytes = 0;
    }

    /** Copies the rows into native memory. The caller closes the result. */
    WriteBatch toNative() {
        int[] size = {HEADER_BYTES};
        forEach((key, value) ->
                size[0] = Math.addExact(size[0], 1 + blockBytes(key) + (value == null ? 0 : blockBytes(value))));
        if (size[0]
                <= Math.clamp(
                        (long) SHORT_ROW_BYTES_MAX * count(), SERIALIZED_BYTES_MAX, SERIALIZED_SHORT_ROWS_BYTES_MAX)) {
            Serializer serializer = new Serializer(size[0], count());
            forEach(serializer);
            return new WriteBatch(serializer.bytes);
        }
        WriteBatch batch = new WriteBatch(size[0]);
        forEach((key, value) -> {
            try {
                if (value == null) {
                    batch.delete(key);
                } else {
                    batch.put(key, value);
                }
            } catch (RocksDBException refused) {
                batch.close();
                throw new IllegalStateException("RocksDB refuses a row of a batch that has no size limit", refused);
            }
        });
        return batch;
    }

    private void forEach(BiConsumer<byte[], byte[]> visitor) {
        for (Source source : sources) {
            source.forEach(visitor);
        }
        for (int i = 0; i < rows.size(); i += 2) {
            visitor.accept(rows.get(i), rows.get(i + 1));
        }
    }

    private static int blockBytes(byte[] data) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(data.length | 1) + 6) / 7 + data.length;
    }

    private static final class Serializer implements BiConsumer<byte[], byte[]> {
        private final byte[] bytes;
        private int size = HEADER_BYTES;

        Serializer(int length, int count) {
            bytes = new byte[length];
            for (int i = 0; i < Integer.BYTES; i++) {
                bytes[COUNT_OFFSET + i] = (byte) (count >>> (Byte.SIZE * i));
            }
        }

        @Override
        public void accept(byte[] key, byte[] value) {
            bytes[size++] = value == null ? TAG_DELETE : TAG_PUT;
            block(key);
            if (value != null) {
                block(value);
            }
        }

        private void block(byte[] data) {
            int rest = data.length;
            while (rest >= 0x80) {
                bytes[size++] = (byte) (rest | 0x80);
                rest >>>= 7;
            }
            bytes[size++] = (byte) rest;
            System.arraycopy(data, 0, bytes, size, data.length);
            size += data.length;
        }
    }
}
