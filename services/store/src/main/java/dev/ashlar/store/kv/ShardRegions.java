package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.state.Region;
import dev.ashlar.raft.state.Region.Span;
import dev.ashlar.store.kv.row.Rows;

/**
 * Divides the rows of a shard into regions that are compacted separately: the items of data formats 1 to 3, each
 * keyspace, and the gaps that deleted keyspaces have left. All other rows are limited in total size, or are hardly
 * larger than their tombstones, so RocksDB's own compactions suffice for them.
 */
final class ShardRegions {
    private static final Span ITEMS = new Span(new byte[] {Rows.DATA}, new byte[] {Rows.DATA + 1});

    private ShardRegions() {}

    static List<Region> of(Table rows) throws IOException {
        List<Region> regions = new ArrayList<>();
        Optional<KeyTableRow> keyTable = ShardKeys.keyTable(rows);
        boolean hasItems = keyTable.map(KeyTableRow::getMigrating).orElse(true);
        regions.add(hasItems ? Region.uncounted(ITEMS) : Region.deleted(ITEMS));

        KeyspaceList list = Keyspaces.list(rows);
        List<KeyspaceEntry> entries = new ArrayList<>(list.getKeyspacesList());
        entries.sort(Comparator.comparingInt(KeyspaceEntry::getNumber));
        int next = Keyspaces.DEFAULT;
        for (KeyspaceEntry entry : entries) {
            int number = entry.getNumber();
            if (next < number) {
                regions.add(Region.deleted(span(next, number - 1)));
            }
            // A keyspace without a name is being deleted, and no longer counts the rows that it still has.
            regions.add(keyspace(number, entry.getName().isEmpty() ? Long.MAX_VALUE : bytes(rows, number)));
            next = number + 1;
        }
        if (next <= list.getLastNumber()) {
            regions.add(Region.deleted(span(next, list.getLastNumber())));
        }
        regions.add(keyspace(Keyspaces.UNLISTED, bytes(rows, Keyspaces.UNLISTED)));
        return regions;
    }

    private static long bytes(Table rows, int number) throws IOException {
        return Keyspace.counters(rows, number).getBytes();
    }

    /**
     * Returns the region of a keyspace. A keyspace counts only the bytes of its change rows, which hold all values, so
     * only those rows are measured.
     */
    private static Region keyspace(int number, long changeBytes) {
        RowKeys keys = new RowKeys(number);
        return new Region(
                span(number, number), new Span(keys.firstChange(), keys.afterChanges()), OptionalLong.of(changeBytes));
    }

    private static Span span(int first, int last) {
        return new Span(new RowKeys(first).first(), new RowKeys(last).last());
    }
}
