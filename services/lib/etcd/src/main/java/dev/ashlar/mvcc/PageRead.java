package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersionOrBuilder;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Read of one page of a list: the first keys of a range in their order, encoded while they are scanned, and the number
 * of all keys in the range. The response equals that of a {@link RangeRead}. Not for commands, whose results depend on
 * the number of rows that they visit.
 */
final class PageRead {
    /**
     * Distance, in pages, up to which the cached count of an earlier page is used. The pages of one list may go to
     * different stores in turn, so this store may not have served the previous page.
     */
    private static final int GAP_PAGES_MAX = 16;

    private static final int USUAL_PAGE_KEYS = 500;

    /** Limits for a {@link #part}. */
    private static final int PART_KEYS = 10_000;

    private static final long PART_BYTES = 1 << 20;

    private final Versions versions;
    private final ReadBudget budget;
    private final ListEncoder encoder;
    private final RangeRequest request;
    private final RangeCounts.AtRevision counts;
    private final long viewRevision;
    private final long compacted;
    private final long limit;
    private long taken;
    private long partBytes;
    private boolean hasMore;
    /** Null before the first key. */
    private ByteString lastKey;

    PageRead(
            Versions versions,
            ReadBudget budget,
            ListEncoder encoder,
            RangeCounts.AtRevision counts,
            RangeRequest request,
            KeyspaceCounters view) {
        this.versions = versions;
        this.budget = budget;
        this.encoder = encoder;
        this.counts = counts;
        this.request = request;
        this.viewRevision = view.getRevision();
        this.compacted = view.getCompacted();
        this.limit = request.getCountOnly() ? 0 : RangeOptions.limit(request);
    }

    /** Whether a request is for a range without sorting and filters, so that its first keys are the response. */
    static boolean serves(RangeRequest request) {
        return !request.getRangeEnd().isEmpty() && RangeOptions.isInOrder(request) && !RangeOptions.isFiltered(request);
    }

    /** Returns empty if the {@linkplain ListEncoder#finish encoder} does. */
    Optional<Applied> run() throws IOException {
        KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
        if (limit > 0) {
            visit(range, limit, this::take);
        }
        long remaining = taken < limit ? 0 : countRemaining(range);
        RangeResponse rest = RangeResponse.newBuilder()
                .setCount(taken + remaining)
                .setMore(remaining > 0 && !request.getCountOnly())
                .build();
        return encoder.finish().map(kvs -> new Applied(rest, viewRevision, kvs));
    }

    /**
     * Reads the first keys that pass the filters, about a mebibyte of them, and whether there are more. Neither sorts nor
     * counts. Returns empty if the {@linkplain ListEncoder#finish encoder} does.
     */
    Optional<Applied> part() throws IOException {
        long most = Math.min(RangeOptions.limit(request), PART_KEYS);
        visit(new KeyRange(request.getKey(), request.getRangeEnd()), most + 1, (key, version) -> {
            if (!RangeOptions.isWanted(request, version)) {
                return true;
            }
            hasMore = taken == most || partBytes >= PART_BYTES;
            if (!hasMore) {
                partBytes += request.getKeysOnly() ? key.size() : version.getBytes();
                var unused = take(key, version);
            }
            return !hasMore;
        });
        RangeResponse rest = RangeResponse.newBuilder().setMore(hasMore).build();
        return encoder.finish().map(kvs -> new Applied(rest, viewRevision, kvs));
    }

    /** Number of keys in the page or part. */
    long taken() {
        return taken;
    }

    private void visit(KeyRange range, long wantedKeys, Versions.Peek visitor) throws IOException {
        if (isOfNewest()) {
            versions.peekNewest(range, visitor);
        } else {
            versions.at(request.getRevision(), range, wantedKeys, one -> visitor.visit(one.key(), one.version()));
        }
    }

    private boolean isOfNewest() {
        return request.getRevision() <= 0 || request.getRevision() == viewRevision;
    }

    private boolean take(ByteString key, KeyVersionOrBuilder version) throws IOException {
        budget.bytes(key.size() + RangeRead.KEY_OVERHEAD_BYTES);
        if (request.getKeysOnly()) {
            encoder.addWithoutValue(key, version);
        } else {
            encoder.add(key, version);
        }
        lastKey = key;
        return ++taken < limit;
    }

    /**
     * Counts the keys after the page. The cached count of an earlier page avoids a full scan, even if other stores
     * served the pages between.
     */
    private long countRemaining(KeyRange range) throws IOException {
        KeyRange rest = lastKey == null ? range : range.after(lastKey);
        Optional<RangeCounts.Counted> earlier = counts.covering(range);
        long gapMax = GAP_PAGES_MAX * Math.max(taken, USUAL_PAGE_KEYS);
        long gap =
                earlier.isEmpty() ? gapMax : countBetween(earlier.get().range().key(), range.key(), gapMax);
        long remaining = gap < gapMax ? earlier.get().keys() - gap - taken : countAnew(range, rest);
        if (lastKey != null) {
            counts.remember(rest, remaining);
        }
        return remaining;
    }

    /** Counts the keys after the page without a count at its revision, and remembers the count of the whole range. */
    private long countAnew(KeyRange range, KeyRange rest) throws IOException {
        Optional<RangeCounts.Counted> older = counts.before(range, compacted);
        OptionalLong keys = older.isEmpty()
                ? OptionalLong.empty()
                : versions.countFrom(older.get(), isOfNewest() ? viewRevision : request.getRevision());
        long remaining = keys.isPresent() ? keys.getAsLong() - taken : count(rest, Long.MAX_VALUE);
        counts.remember(range, taken + remaining);
        return remaining;
    }

    private long countBetween(ByteString low, ByteString high, long max) throws IOException {
        KeyRange range = new KeyRange(low, high);
        // No key is below a single zero byte, which as the end of a range would mean that it has no end.
        return KeyRange.compare(low, high) < 0 && !range.isOpen() ? count(range, max) : 0;
    }

    private long count(KeyRange range, long max) throws IOException {
        if (isOfNewest()) {
            return versions.countNewest(range, max);
        }
        long[] keys = {0};
        versions.at(request.getRevision(), range, max, _ -> ++keys[0] < max);
        return keys[0];
    }
}
