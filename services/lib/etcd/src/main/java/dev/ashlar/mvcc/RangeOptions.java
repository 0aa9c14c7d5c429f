package dev.ashlar.mvcc;

import dev.ashlar.etcd.proto.KeyVersionOrBuilder;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;

/** The limit, the filters and the order of a range request. */
public final class RangeOptions {
    private RangeOptions() {}

    /** The most keys in the response. */
    public static long limit(RangeRequest request) {
        return request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    }

    /** Whether the response is sorted by ascending keys. */
    public static boolean isInOrder(RangeRequest request) {
        return request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
    }

    public static boolean isFiltered(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    /** Whether a version passes the filters. */
    static boolean isWanted(RangeRequest request, KeyVersionOrBuilder version) {
        return isBetween(request.getMinModRevision(), version.getModRevision(), request.getMaxModRevision())
                && isBetween(
                        request.getMinCreateRevision(), version.getCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isBetween(long min, long revision, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    /**
     * The number by which a key is sorted, unless the order is that of the values. Lower ranks come first, and keys of
     * equal rank keep their own order.
     *
     * @param position a number that grows with the key
     */
    public static long rank(RangeRequest request, long position, long version, long createRevision, long modRevision) {
        long rank =
                switch (request.getSortTarget()) {
                    case VERSION -> version;
                    case CREATE -> createRevision;
                    case MOD -> modRevision;
                    case KEY, VALUE, UNRECOGNIZED -> position;
                };
        return request.getSortOrder() == SortOrder.DESCEND ? ~rank : rank;
    }
}
