package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.StoredKey;

/** The keys of a shard during its migration. A key that still has an old row is as that row says; any other is in the table. */
final class MergedKeys implements KeySource {
    /** Limits for the old rows that a scan holds at a time. */
    private static final int PART_KEYS = 512;

    private static final long PART_BYTES = 1 << 20;

    private final ItemRows old;
    private final KeySource table;

    /** No old row is left up to this key, only tombstones that a scan would have to pass. */
    private final byte[] migratedTo;

    MergedKeys(ItemRows old, KeyTableRow progress, KeySource table) {
        this.old = old;
        this.table = table;
        this.migratedTo = progress.getMigratedTo().toByteArray();
    }

    /** The old row of a key. */
    Optional<StoredKey> unmoved(byte[] name) throws IOException {
        return Arrays.compareUnsigned(name, migratedTo) <= 0 ? Optional.empty() : old.get(name);
    }

    /** Whether no old row is left. */
    boolean isAllMoved() throws IOException {
        boolean[] found = new boolean[1];
        old.scan(NameRange.ALL.after(migratedTo), false, key -> {
            found[0] = true;
            return false;
        });
        return !found[0];
    }

    /** The first old rows of a range, up to the limits of a part. */
    List<StoredKey> unmoved(NameRange range, boolean reverse) throws IOException {
        List<StoredKey> part = new ArrayList<>();
        long[] bytes = new long[1];
        old.scan(range.after(migratedTo), reverse, key -> {
            part.add(key);
            bytes[0] += key.name().length + (long) key.storedBytes();
            return part.size() < PART_KEYS && bytes[0] < PART_BYTES;
        });
        return part;
    }

    @Override
    public Optional<StoredKey> get(byte[] name) throws IOException {
        Optional<StoredKey> key = unmoved(name);
        return key.isPresent() ? key : table.get(name);
    }

    @Override
    public void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException {
        NameRange rest = range;
        for (List<StoredKey> part = unmoved(rest, reverse); !part.isEmpty(); part = unmoved(rest, reverse)) {
            byte[] last = part.getLast().name();
            Merge merge = new Merge(new ArrayDeque<>(part), reverse, visitor);
            table.scan(reverse ? rest.from(last) : rest.through(last), reverse, merge);
            if (!merge.finish()) {
                return;
            }
            rest = reverse ? rest.before(last) : rest.after(last);
        }
        table.scan(rest, reverse, visitor);
    }

    @Override
    public long endMs(StoredKey key) throws IOException {
        return table.endMs(key);
    }

    /** Visits old rows among the keys of the table, and in place of those with the same name. */
    private static final class Merge implements Visitor {
        private final Deque<StoredKey> old;
        private final int direction;
        private final Visitor visitor;
        private boolean goesOn = true;

        Merge(Deque<StoredKey> old, boolean reverse, Visitor visitor) {
            this.old = old;
            this.direction = reverse ? -1 : 1;
            this.visitor = visitor;
        }

        @Override
        public boolean visit(StoredKey key) throws IOException {
            while (goesOn && order(key) < 0) {
                goesOn = visitor.visit(old.remove());
            }
            goesOn = goesOn && visitor.visit(order(key) == 0 ? old.remove() : key);
            return goesOn;
        }

        private int order(StoredKey key) {
            return old.isEmpty()
                    ? 1
                    : direction * Arrays.compareUnsigned(old.element().name(), key.name());
        }

        /** Visits the remaining old rows. Returns whether the visitor wants more keys. */
        boolean finish() throws IOException {
            while (goesOn && !old.isEmpty()) {
                goesOn = visitor.visit(old.remove());
            }
            return goesOn;
        }
    }
}
