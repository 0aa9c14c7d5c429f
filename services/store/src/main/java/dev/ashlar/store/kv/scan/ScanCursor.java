package dev.ashlar.store.kv.scan;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Keys;

/**
 * Position of a scan: the next page begins after this key, in this direction. Clients see it as an opaque text. A
 * cursor of version 1 has only the key and the direction, and never expires. Version 2, which stores of 0.7.0 refuse,
 * also pins a snapshot.
 *
 * @param history identifies the cluster and the keyspace to which the revisions belong
 * @param revisions the revision of each shard's table at the first page; empty for version 1
 */
public record ScanCursor(String afterKey, boolean reverse, int history, List<Long> revisions) {
    private static final int UNPINNED = 1;
    private static final int PINNED = 2;
    private static final int HEADER_BYTES_MAX = 16;
    private static final int REVISION_BYTES_MAX = 9;
    private static final int TEXT_LENGTH_MAX =
            (HEADER_BYTES_MAX + Limits.SHARDS_MAX * REVISION_BYTES_MAX + Limits.KEY_BYTES_MAX + 2) / 3 * 4;

    public ScanCursor {
        Keys.check(afterKey);
    }

    /** A cursor of version 1. */
    public ScanCursor(String afterKey, boolean reverse) {
        this(afterKey, reverse, 0, List.of());
    }

    /** Encodes the cursor as base64url without padding. */
    public String encode() {
        ByteWriter out = new ByteWriter(HEADER_BYTES_MAX + afterKey.length());
        out.one(revisions.isEmpty() ? UNPINNED : PINNED);
        out.one(reverse ? 1 : 0);
        if (!revisions.isEmpty()) {
            out.varint(Integer.toUnsignedLong(history));
            out.varint(revisions.size());
            revisions.forEach(out::varint);
        }
        out.raw(afterKey.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
    }

    /**
     * Decodes a cursor that a scan in the same direction has returned.
     *
     * @throws ApiException {@code invalid_argument} when the text is anything else
     */
    public static ScanCursor decode(String text, boolean reverse) {
        byte[] bytes = bytes(text);
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int version = in.one();
        int direction = in.one();
        int history = version == PINNED ? (int) in.varint() : 0;
        List<Long> revisions = new ArrayList<>();
        for (long left = version == PINNED ? in.varint() : 0; left > 0 && !in.bad(); left--) {
            revisions.add(in.varint());
        }
        int keyBytes = bytes.length - in.position();
        String key = in.bad() || keyBytes > Limits.KEY_BYTES_MAX ? "" : Keys.strictUtf8(bytes, in.position(), keyBytes);
        if (key.isEmpty()
                || version != (revisions.isEmpty() ? UNPINNED : PINNED)
                || direction > 1
                || revisions.contains(0L)) {
            throw bad("the cursor is not valid: it does not come from a list");
        }
        if ((direction == 1) != reverse) {
            throw bad("the cursor comes from a list in the other direction");
        }
        return new ScanCursor(key, reverse, history, revisions);
    }

    /** The error for a cursor whose snapshot cannot be read. */
    public static ApiException compacted() {
        return new ApiException(
                ErrorCode.COMPACTED,
                "the snapshot of this list is gone: the keys were compacted or restored since its first page, or the"
                        + " cursor belongs to another keyspace or cluster. List again from the start, or continue"
                        + " with snapshot=false");
    }

    private static byte[] bytes(String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw bad("the cursor is too long");
        }
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            throw bad("the cursor is not base64url");
        }
    }

    private static ApiException bad(String detail) {
        return new ApiException(ErrorCode.INVALID_ARGUMENT, detail);
    }
}
