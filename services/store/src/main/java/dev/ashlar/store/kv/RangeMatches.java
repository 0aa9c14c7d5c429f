package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * Search for the keys of one part of a range deletion. Only live keys count towards the limits, and RocksDB's
 * tombstones do not. So the end of the search depends on the log alone, and not on when a replica writes its batches
 * (S3). The sizes of the values count too, although the search does not use the values: RocksDB may read them from the
 * disk while it iterates.
 */
final class RangeMatches {
    /** The lowest possible key. A search that continues after it skips no other key. */
    private static final String LOWEST = "\0";

    private final KvCommand.DeleteRange range;
    private final List<KvCommand.DeleteKeys.Key> matches = new ArrayList<>();
    private int seen;
    private long seenBytes;
    private long storedBytes;
    private String last;
    private boolean more;

    private RangeMatches(KvCommand.DeleteRange range) {
        this.range = range;
        this.last = range.afterKey().isEmpty() ? LOWEST : range.afterKey();
    }

    static RangeMatches find(KeySource keys, KvCommand.DeleteRange range) throws IOException {
        RangeMatches search = new RangeMatches(range);
        NameRange names = NameRange.ofPrefix(range.prefix());
        keys.scan(range.afterKey().isEmpty() ? names : names.after(Keys.bytes(range.afterKey())), false, search::take);
        return search;
    }

    /**
     * Visits one key, and returns whether the search goes on. A key that {@code /v1/kv} cannot name cannot become
     * {@link #lastKey}, so the next part may meet that key again. Such a key counts towards the limits only if it is
     * deleted: otherwise the next part could make no progress.
     */
    private boolean take(StoredKey key) {
        String name = Keys.nameOf(key.name());
        boolean isMatch = range.boundary() == 0 || key.meta().revision() <= range.boundary();
        if (name.isEmpty() && !isMatch) {
            return true;
        }
        if (seen == Limits.RANGE_DELETE_KEYS_MAX
                || seenBytes > Limits.RANGE_DELETE_BYTES_MAX
                || storedBytes > Limits.RANGE_DELETE_ROW_BYTES_MAX) {
            more = true;
            return false;
        }
        seen++;
        seenBytes += 1L + key.name().length;
        storedBytes += key.storedBytes();
        last = name.isEmpty() ? last : name;
        if (isMatch) {
            matches.add(new KvCommand.DeleteKeys.Key(key.name(), key.meta().revision()));
        }
        return true;
    }

    List<KvCommand.DeleteKeys.Key> matches() {
        return matches;
    }

    /** Key after which the next search continues; empty when the range is finished. */
    String lastKey() {
        return more ? last : "";
    }
}
