package dev.ashlar.store.kv.command;

import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.row.Keys;

/**
 * Narrows a range deletion to the part of its range that has keys, so that applying the command does not iterate over
 * RocksDB's tombstones at both ends. The narrowed command deletes the same keys as the original. Keys that are written
 * to the trimmed ends after the search stay, as in any range deletion.
 *
 * <p>Leaders narrow the requests that have an idempotency key. The shard stores one response for such a request, so the
 * request must remain a single command of a kind that every release knows. Applying it still iterates over the
 * tombstones between the first and the last key.
 */
public final class NarrowRange {
    private static final String HIGHEST = Character.toString(Character.MAX_CODE_POINT);

    private NarrowRange() {}

    /** @param found keys of this range, as the leader has just found them */
    public static KvCommand.DeleteRange of(KvCommand.DeleteRange range, RangeKeys found) {
        boolean isLast = found.lastKey().isEmpty();
        List<KvCommand.Delete> deletions = found.deletions();
        if (deletions.size() < found.keys().size()) {
            // A key that /v1/kv cannot name cannot serve as a bound.
            return new KvCommand.DeleteRange(range.prefix(), range.afterKey(), found.boundary());
        }
        if (deletions.isEmpty()) {
            return isLast ? from(range, range.prefix(), range.prefix() + HIGHEST, found) : range;
        }
        String first = deletions.getFirst().key();
        String last = deletions.getLast().key();
        return from(range, isLast ? commonPrefix(first, last) : range.prefix(), justBefore(first), found);
    }

    private static KvCommand.DeleteRange from(
            KvCommand.DeleteRange range, String prefix, String after, RangeKeys found) {
        boolean isKey = Keys.utf8Length(after) <= Limits.KEY_BYTES_MAX;
        boolean isHigher = isKey && Keys.compare(after, range.afterKey()) > 0;
        return new KvCommand.DeleteRange(prefix, isHigher ? after : range.afterKey(), found.boundary());
    }

    private static String commonPrefix(String first, String last) {
        int length = 0;
        while (length < first.length()
                && length < last.length()
                && first.codePointAt(length) == last.codePointAt(length)) {
            length += Character.charCount(first.codePointAt(length));
        }
        return first.substring(0, length);
    }

    /** Returns a text that sorts before a key, with at most a few possible keys between the two. */
    private static String justBefore(String key) {
        int last = key.codePointBefore(key.length());
        String start = key.substring(0, key.length() - Character.charCount(last));
        if (last == 0) {
            return start;
        }
        int below = last == Character.MAX_SURROGATE + 1 ? Character.MIN_SURROGATE - 1 : last - 1;
        return start + Character.toString(below) + HIGHEST;
    }
}
