package dev.ashlar.store.kv.history;

import java.io.IOException;
import java.util.Arrays;

import com.google.protobuf.ByteString;
import org.rocksdb.RocksIterator;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Rows;

/**
 * Pointer from a put in the history to its value in the key table, so that the value is stored only once.
 *
 * @param header the item without its value
 * @param revision MVCC revision of the put, as etcd's API reports it
 * @param change number of the change within that revision
 */
@SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
public record ValueReference(byte[] header, int keyspace, long revision, int change, int valueBytes) {
    void write(ByteWriter out) {
        out.block(header);
        out.varint(Integer.toUnsignedLong(keyspace));
        out.varint(revision);
        out.varint(change);
        out.varint(valueBytes);
    }

    static ValueReference read(ByteReader in) throws IOException {
        return Rows.good(
                in,
                new ValueReference(in.block(Rows.HEADER_BYTES), (int) in.varint(), in.varint(), (int) in.varint(), (int)
                        in.varint()));
    }

    /** Reader that resolves consecutive references with one iterator. */
    static final class Reader {
        private final RocksIterator iterator;
        private long lastRevision = Long.MIN_VALUE;

        Reader(RocksIterator iterator) {
            this.iterator = iterator;
        }

        ByteString value(ValueReference reference) throws IOException {
            byte[] row = new RowKeys(reference.keyspace()).change(reference.revision(), reference.change());
            // next() costs a fraction of a seek, and consecutive events mostly have adjacent rows in the table.
            boolean isNear = reference.revision() <= lastRevision + 1;
            if (isNear) {
                iterator.next();
            }
            if (!isNear || !isAt(row)) {
                iterator.seek(row);
                if (!isAt(row)) {
                    throw new IOException("the value of revision " + reference.revision() + " is missing");
                }
            }
            lastRevision = reference.revision();
            return KeyChange.parseFrom(iterator.value()).getKv().getValue();
        }

        private boolean isAt(byte[] row) {
            return iterator.isValid() && Arrays.equals(iterator.key(), row);
        }
    }
}
