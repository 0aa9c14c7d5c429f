package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Changes in memory over a table that does not have them yet. Not thread-safe. */
public final class Overlay implements Table.Changing {
    /** Rows above which the hash table is replaced and not cleared: clearing costs as much as its largest size so far. */
    private static final int REUSED_ROWS_MAX = 64;

    private final Table below;
    /** Rows by key; empty for a deleted one. */
    private Map<RowKey, Optional<byte[]>> changes = new LinkedHashMap<>();
    /** The same rows in the order of their keys, from the first scan on: most commands make none. */
    private final TreeMap<byte[], Optional<byte[]>> sorted = new TreeMap<>(Arrays::compareUnsigned);

    private boolean isSorted;

    public Overlay(Table below) {
        this.below = below;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        change(key, Optional.of(value));
    }

    @Override
    public void delete(byte[] key) {
        change(key, Optional.empty());
    }

    private void change(byte[] key, Optional<byte[]> value) {
        changes.put(RowKey.of(key), value);
        if (isSorted) {
            sorted.put(key, value);
        }
    }

    /** Forgets the changes. */
    public void clear() {
        if (changes.size() > REUSED_ROWS_MAX) {
            changes = new LinkedHashMap<>();
        } else {
            changes.clear();
        }
        sorted.clear();
        isSorted = false;
    }

    /** Hands the changes over, and forgets them. */
    void moveTo(Table.Changing other) {
        changes.forEach((key, value) ->
                value.ifPresentOrElse(row -> other.put(key.bytes(), row), () -> other.delete(key.bytes())));
        clear();
    }

    @Override
    public Optional<byte[]> get(byte[] key) throws IOException {
        Optional<byte[]> changed = changes.isEmpty() ? null : changes.get(RowKey.of(key));
        return changed != null ? changed : below.get(key);
    }

    @Override
    public Optional<Head> head(byte[] key, int bytesMax) throws IOException {
        Optional<byte[]> changed = changes.get(RowKey.of(key));
        return changed != null ? changed.map(row -> new Head(row, row.length)) : below.head(key, bytesMax);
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
        if (!isSorted) {
            changes.forEach((key, value) -> sorted.put(key.bytes(), value));
            isSorted = true;
        }
    }

    /** Visits the changed rows among those of the table below. */
    private static final class Merge implements Visitor {
        private final Iterator<Map.Entry<byte[], Optional<byte[]>>> changed;
        private final Comparator<? super byte[]> order;
        private final Visitor visitor;
        private Map.Entry<byte[], Optional<byte[]>> next;
        private boolean goesOn = true;

        Merge(NavigableMap<byte[], Optional<byte[]>> changed, Visitor visitor) {
            this.changed = changed.entrySet().iterator();
            this.order = changed.comparator();
            this.visitor = visitor;
            step();
        }

        private void step() {
            next = changed.hasNext() ? changed.next() : null;
        }

        private void visitNext() throws IOException {
            Optional<byte[]> value = next.getValue();
            goesOn = value.isEmpty() || visitor.visit(next.getKey(), value.get());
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
