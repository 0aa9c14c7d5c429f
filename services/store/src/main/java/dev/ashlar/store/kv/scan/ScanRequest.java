package dev.ashlar.store.kv.scan;

import java.util.Optional;
import java.util.OptionalLong;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Keys;

/**
 * Request for one page of keys, in the order of their UTF-8 bytes.
 *
 * @param prefix only keys that begin with it; empty for all
 * @param from lowest key (inclusive); empty for no bound
 * @param to upper bound of the keys (exclusive); empty for no bound
 * @param limit maximum number of keys, from 1 to {@link Limits#SCAN_LIMIT_MAX}
 * @param reverse whether the scan goes from the highest key down
 * @param keysOnly whether the values are left out
 * @param afterKey last key of the previous page: only keys after it, in the direction of the scan, are returned
 * @param isOfRestore whether the scan belongs to a restore, and so is allowed while a restore has closed the keys
 * @param revision the revision of the shard's table to read, or {@link #NEWEST}. Empty asks for a page that stores of
 *     0.7.0 can exchange: the newest keys, without their revision, and without values above 1 MiB
 * @param counts whether the page may report keys before its last one as {@link ScanPage#counted}. Not sent to other
 *     stores, and only for a single shard, since a merge needs every key
 */
public record ScanRequest(
        String prefix,
        String from,
        String to,
        int limit,
        boolean reverse,
        boolean keysOnly,
        Optional<String> afterKey,
        boolean isOfRestore,
        OptionalLong revision,
        boolean counts) {
    public static final long NEWEST = 0;

    public ScanRequest {
        if (limit < 1 || limit > Limits.SCAN_LIMIT_MAX) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "limit must be between 1 and " + Limits.SCAN_LIMIT_MAX + ", not " + limit);
        }
        bound("prefix", prefix);
        bound("from", from);
        bound("to", to);
    }

    /** Creates a client's request, without a revision. */
    public ScanRequest(
            String prefix,
            String from,
            String to,
            int limit,
            boolean reverse,
            boolean keysOnly,
            Optional<String> afterKey) {
        this(prefix, from, to, limit, reverse, keysOnly, afterKey, false, OptionalLong.empty(), false);
    }

    private static void bound(String name, String text) {
        int bytes = Keys.utf8Length(text);
        if (bytes < 0 || bytes > Limits.KEY_BYTES_MAX) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    name + " must be valid UTF-8 of at most " + Limits.KEY_BYTES_MAX + " bytes");
        }
    }

    /** Returns the same request for the page after a key. */
    public ScanRequest after(String key) {
        return new ScanRequest(
                prefix, from, to, limit, reverse, keysOnly, Optional.of(key), isOfRestore, revision, counts);
    }

    /** Returns the same request for a revision of one shard's table. */
    public ScanRequest at(long tableRevision) {
        return new ScanRequest(
                prefix,
                from,
                to,
                limit,
                reverse,
                keysOnly,
                afterKey,
                isOfRestore,
                OptionalLong.of(tableRevision),
                counts);
    }

    /** Returns the same request for pages of another size and content. */
    public ScanRequest inPages(int items, boolean withoutValues) {
        return new ScanRequest(
                prefix, from, to, items, reverse, withoutValues, afterKey, isOfRestore, revision, counts);
    }

    /** Returns the same request for the largest pages without values, for a caller that only counts their keys. */
    public ScanRequest forCount(int shards) {
        return new ScanRequest(
                prefix, from, to, Limits.SCAN_LIMIT_MAX, reverse, true, afterKey, isOfRestore, revision, shards == 1);
    }
}
