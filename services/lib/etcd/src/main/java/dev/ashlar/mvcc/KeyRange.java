package dev.ashlar.mvcc;

import com.google.protobuf.ByteString;

/**
 * The key range of a request, in etcd's notation.
 *
 * @param key lowest key
 * @param end first key above the range; empty for {@code key} alone, one zero byte for no upper bound
 */
public record KeyRange(ByteString key, ByteString end) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    public boolean isOneKey() {
        return end.isEmpty();
    }

    boolean isOpen() {
        return end.equals(ZERO);
    }

    /** Whether no key can be in the range. */
    public boolean isEmpty() {
        return !isOneKey() && !isOpen() && compare(key, end) >= 0;
    }

    public boolean contains(ByteString candidate) {
        if (isOneKey()) {
            return candidate.equals(key);
        }
        return compare(candidate, key) >= 0 && (isOpen() || compare(candidate, end) < 0);
    }

    /** Whether a key is below the end of this range. */
    public boolean endsAfter(ByteString candidate) {
        return isOneKey() ? compare(candidate, key) <= 0 : isOpen() || compare(candidate, end) < 0;
    }

    /** Whether this range ends after another one. Of two ranges with the same last key, either may count as the later. */
    public boolean endsAfter(KeyRange other) {
        return !other.isOpen() && endsAfter(other.isOneKey() ? other.key : other.end);
    }

    /** Whether every key of another range is in this one. */
    public boolean covers(KeyRange other) {
        if (other.isOneKey() || isOneKey()) {
            return other.isOneKey() && contains(other.key);
        }
        return compare(other.key, key) >= 0 && (isOpen() || (!other.isOpen() && compare(other.end, end) <= 0));
    }

    /** The part of this range above one of its keys. */
    KeyRange after(ByteString last) {
        return new KeyRange(last.concat(ZERO), end);
    }

    /** The lowest row key of this range, among the rows of a kind that is sorted by key. */
    byte[] low(RowKeys rows, byte kind) {
        return rows.from(kind, key);
    }

    /** First row above those of the range. */
    byte[] high(RowKeys rows, byte kind) {
        if (isOpen()) {
            return rows.end(kind);
        }
        return rows.from(kind, isOneKey() ? key.concat(ZERO) : end);
    }

    /** The order of keys. Protobuf's own comparator allocates two iterators for each comparison. */
    public static int compare(ByteString one, ByteString other) {
        int common = Math.min(one.size(), other.size());
        for (int i = 0; i < common; i++) {
            int order = Byte.compareUnsigned(one.byteAt(i), other.byteAt(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(one.size(), other.size());
    }
}
