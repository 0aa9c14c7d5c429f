package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Changes in memory over a table that does not have them yet. Not thread-safe, except that several threads may look up
 * rows while there are no changes, as on a view.
 */
public final class Overlay implements Table.Changing {
    /**
     * Default number of rows for which capacity is kept after {@link #clear}. Small, because each of thousands of
     * keyspaces has an overlay.
     */
    private static final int KEPT_ROWS_MAX = 64;

    private final Table below;
    private final ChangedRows changes;

    /** The numbers of the rows that were changed before the last scan, by key. Most commands make no scan. */
    private final TreeMap<byte[], Integer> sorted = new TreeMap<>(Arrays::compareUnsigned);

    public Overlay(Table below) {
        this(below, KEPT_ROWS_MAX);
    }

    /** @param keptRowsMax number of rows for which room is kept after {@link #clear} */
    public Overlay(Table below, int keptRowsMax) {
        this.below = below;
        this.changes = new ChangedRows(keptRowsMax);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        changes.set(key, value);
    }

    @Override
    public void delete(byte[] key) {
        changes.set(key, null);
    }

    @Override
    public void expect(long bytes) {
        if (below instanceof Table.Changing changing) {
            changing.expect(changes.bytes() + bytes);
        }
    }

    /** Number of changed rows. */
    public int count() {
        return changes.count();
    }

    /** Size of the keys and values of the changed rows. */
    public long bytes() {
        return changes.bytes();
    }

    /** Visits each changed row once, with its key and its value, which is null for a deleted row. */
    public void forEach(BiConsumer<byte[], byte[]> visitor) {
        for (int row = 0; row < changes.count(); row++) {
            visitor.accept(changes.key(row), changes.value(row));
        }
    }

    /** As {@link #forEach}, {@linkplain RowKeys#kind kind} by kind. The rows of a kind keep the order of their first change. */
    public void forEachByKind(BiConsumer<byte[], byte[]> visitor) {
        int[] kinds = new int[changes.count()];
        Arrays.setAll(kinds, row -> RowKeys.kind(changes.key(row)));
        for (int kind = Integer.MIN_VALUE, next; kind != Integer.MAX_VALUE; kind = next) {
            next = Integer.MAX_VALUE;
            for (int row = 0; row < kinds.length; row++) {
                if (kinds[row] == kind) {
                    visitor.accept(changes.key(row), changes.value(row));
                } else if (kinds[row] > kind) {
                    next = Math.min(next, kinds[row]);
                }
            }
        }
    }

    /** Forgets the changes. */
    public void clear() {
        changes.clear();
        sorted.clear();
    }

    /** Moves the changes to another table without copying them, and clears this overlay. */
    void moveTo(Table.Changing other) {
        forEach((key, value) -> {
            if (value == null) {
                other.delete(key);
            } else {
                other.put(key, value);
            }
        });
        clear();
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        int row = changes.find(key);
        return row < 0 ? below.get(key) : Optional.ofNullable(changes.value(row));
    }

    @Override
    public List<Optional<byte[]>> getAll(List<byte[]> keys) throws IOException {
        // The table below may cache what it reads, so it must not be asked for a changed row.
        Iterator<Optional<byte[]>> unchanged = below.getAll(
                        keys.stream().filter(key -> changes.find(key) < 0).toList())
                .iterator();
        List<Optional<byte[]>> rows = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            int row = changes.find(key);
            rows.add(row < 0 ? unchanged.next() : Optional.ofNullable(changes.value(row)));
        }
        return rows;
    }

    @Override
    public Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        int row = changes.find(key);
        return row < 0
                ? below.head(key, bytesMax)
                : Optional.ofNullable(changes.value(row)).map(value -> new Head(value, value.length));
    }

    @Override
    public int copy(byte[] key, byte[] into, int offset, int length) throws IOException {
        return count() == 0
                ? below.copy(key, into, offset, length)
                : Table.Changing.super.copy(key, into, offset, length);
    }

    @Override
    public void scanLazily(byte[] low, byte[] high, LazyVisitor visitor) throws IOException {
        if (count() > 0) {
            Table.Changing.super.scanLazily(low, high, visitor);
        } else if (Arrays.compareUnsigned(low, high) < 0) {
            below.scanLazily(low, high, visitor);
        }
    }

    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        if (Arrays.compareUnsigned(low, high) < 0) {
            sort();
            Merge merge = new Merge(sorted.subMap(low, true, high, false), visitor);
            below.scan(low, high, merge);
            merge.rest();
        }
    }

    @Override
    public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
        if (Arrays.compareUnsigned(low, high) < 0) {
            sort();
            Merge merge = new Merge(sorted.subMap(low, true, high, false).descendingMap(), visitor);
            below.scanBackward(low, high, merge);
            merge.rest();
        }
    }

    private void sort() {
        for (int row = sorted.size(); row < changes.count(); row++) {
            sorted.put(changes.key(row), row);
        }
    }

    /** Merges the changed rows into a scan of the underlying table. */
    private final class Merge implements Visitor {
        private final Iterator<Map.Entry<byte[], Integer>> changed;
        private final Comparator<? super byte[]> order;
        private final Visitor visitor;
        private Map.Entry<byte[], Integer> next;
        private boolean goesOn = true;

        Merge(NavigableMap<byte[], Integer> changed, Visitor visitor) {
            this.changed = changed.entrySet().iterator();
            this.order = changed.comparator();
            this.visitor = visitor;
            step();
        }

        private void step() {
            next = changed.hasNext() ? changed.next() : null;
        }

        private void visitNext() throws IOException {
            byte[] value = changes.value(next.getValue());
            goesOn = value == null || visitor.visit(next.getKey(), value);
            step();
        }

        @Override
        public boolean visit(byte[] key, byte[] value) throws IOException {
            while (goesOn && next != null && order.compare(next.getKey(), key) < 0) {
                visitNext();
            }
            if (goesOn && next != null && Arrays.equals(next.getKey(), key)) {
                visitNext();
            } else if (goesOn) {
                goesOn = visitor.visit(key, value);
            }
            return goesOn;
        }

        void rest() throws IOException {
            while (goesOn && next != null) {
                visitNext();
            }
        }
    }
}
