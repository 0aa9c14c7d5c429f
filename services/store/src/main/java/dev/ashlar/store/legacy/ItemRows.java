package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.StoredKey;

/** The keys of {@code /v1/kv} in data formats 1 to 3: one row for each key, with its item. */
final class ItemRows implements KeySource {
    private final Table rows;

    ItemRows(Table rows) {
        this.rows = rows;
    }

    /** The key of an item's row. */
    static byte[] row(byte[] name) {
        byte[] row = new byte[name.length + 1];
        row[0] = Rows.DATA;
        System.arraycopy(name, 0, row, 1, name.length);
        return row;
    }

    @Override
    public Optional<StoredKey> get(byte[] name) throws IOException {
        byte[] row = row(name);
        Optional<Table.Head> head = rows.head(row, Rows.HEADER_BYTES);
        return head.isEmpty()
                ? Optional.empty()
                : Optional.of(Rows.stored(name, head.get(), () -> rows.get(row).orElseThrow()));
    }

    @Override
    public void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException {
        if (range.isEmpty()) {
            return;
        }
        byte[] high = range.isOpen() ? new byte[] {Rows.DATA + 1} : row(range.high());
        Table.Visitor items = (row, item) -> visitor.visit(Rows.stored(Arrays.copyOfRange(row, 1, row.length), item));
        if (reverse) {
            rows.scanBackward(row(range.low()), high, items);
        } else {
            rows.scan(row(range.low()), high, items);
        }
    }

    @Override
    public long endMs(StoredKey key) {
        return key.meta().expiresAtMs();
    }
}
