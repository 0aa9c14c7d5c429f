package dev.ashlar.raft.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Finds the {@linkplain Region regions} of one database that are worth a compaction. The garbage of a region is the size of
 * its files minus that of its existing rows, so it includes deletions from before a restart. Compression hides garbage from this
 * estimate, but only while the files are smaller than the uncompressed rows. Belongs to the compactor's thread.
 */
final class Garbage {
    /** Size of a region in the files, and the part of it that existing rows account for. */
    record Usage(Region region, long fileBytes, long liveBytes) {
        private ByteKey key() {
            return new ByteKey(region.rows().low());
        }

        private long excessBytes() {
            return Math.max(0, fileBytes - liveBytes);
        }
    }

    /**
     * The excess that the last compaction of each region has left: the overhead of rows, and rows that nobody counts or that a
     * view needs. It is no reason for another compaction.
     */
    private Map<ByteKey, Long> remainingBytes = new HashMap<>();

    static List<Usage> measure(RocksDB db, List<Region> regions) throws RocksDBException {
        List<Usage> usages = new ArrayList<>();
        for (Region region : regions) {
            try (Slice low = new Slice(region.measured().low());
                    Slice high = new Slice(region.measured().high())) {
                long bytes =
                        db.getApproximateSizes(List.of(new Range(low, high)), SizeApproximationFlag.INCLUDE_FILES)[0];
                long liveBytes = region.liveBytes().isPresent()
                        ? region.liveBytes().getAsLong()
                        : (long) (bytes * (1 - deletedShare(db)));
                usages.add(new Usage(region, bytes, liveBytes));
            }
        }
        return usages;
    }

    /** Assumes that each tombstone hides a row of the average size. */
    private static double deletedShare(RocksDB db) throws RocksDBException {
        Map<String, String> files = db.getMapProperty("rocksdb.aggregated-table-properties");
        long tombstones =
                Long.parseLong(files.get("num_deletions")) + db.getLongProperty("rocksdb.num-deletes-active-mem-table");
        long entries =
                Long.parseLong(files.get("num_entries")) + db.getLongProperty("rocksdb.num-entries-active-mem-table");
        return Math.min(1, (double) tombstones / Math.max(1, entries - tombstones));
    }

    /**
     * Selects the regions of the next compaction: one whose garbage pays for rewriting it, or else neighbours whose garbage does
     * so together. Small regions share their files, so one compaction for each would rewrite those many times.
     *
     * @param usages all regions, in the order of their rows
     * @return consecutive regions; empty if no compaction is due
     */
    List<Usage> select(List<Usage> usages) {
        Map<ByteKey, Long> remaining = new HashMap<>();
        for (Usage usage : usages) {
            if (remainingBytes.containsKey(usage.key())) {
                remaining.put(usage.key(), Math.min(remainingBytes.get(usage.key()), usage.excessBytes()));
            }
        }
        remainingBytes = remaining;
        for (Usage usage : usages) {
            if (Compactions.isWorthwhile(garbageBytes(usage), usage.fileBytes())) {
                return List.of(usage);
            }
        }
        int first = 0;
        long garbage = 0;
        long total = 0;
        for (int i = 0; i < usages.size(); i++) {
            garbage += garbageBytes(usages.get(i));
            total += usages.get(i).fileBytes();
            if (Compactions.isWorthwhile(garbage, total)) {
                return usages.subList(first, i + 1);
            }
            if (garbage <= total / Compactions.GARBAGE_SHARE) {
                first = i + 1;
                garbage = 0;
                total = 0;
            }
        }
        return List.of();
    }

    private long garbageBytes(Usage usage) {
        return usage.excessBytes() - remainingBytes.getOrDefault(usage.key(), 0L);
    }

    /**
     * Records what a compaction has left.
     *
     * @param compacted the result of {@link #select}
     * @param usages all regions after the compaction
     */
    void compacted(List<Usage> compacted, List<Usage> usages) {
        Map<ByteKey, Usage> before = new HashMap<>();
        compacted.forEach(usage -> before.put(usage.key(), usage));
        for (Usage usage : usages) {
            Usage old = before.get(usage.key());
            if (old != null) {
                // Rows that were deleted during the compaction are garbage for the next one.
                long liveBytes = Math.max(old.liveBytes(), usage.liveBytes());
                remainingBytes.put(usage.key(), Math.max(0, usage.fileBytes() - liveBytes));
            }
        }
    }
}
