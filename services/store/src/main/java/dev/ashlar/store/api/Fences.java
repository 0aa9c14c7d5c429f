package dev.ashlar.store.api;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.row.Keys;

/**
 * Parses and validates the header {@code Ashlar-Fencing}, which makes a write conditional on still holding a lock. The
 * lock must be in the same shard as the written key, so that one Raft log orders the changes to both. Otherwise a new
 * holder could acquire the lock between the check and the write (ADR 009).
 */
public final class Fences {
    /**
     * Marker at the start of an {@code Ashlar-Fencing} value whose lock name is percent-encoded (RFC 8187). This form
     * lets an ASCII header carry a non-ASCII name.
     */
    private static final String ENCODED = "UTF-8''";

    /** The ID of a lease, which is never 0. */
    private static final Pattern LEASE = Pattern.compile("(?!0+$)[0-9a-fA-F]{1,16}");

    private Fences() {}

    /** The fencing token of a request. Throws {@code invalid_argument} if its headers are not valid. */
    public static Optional<FencingToken> of(HttpServerRequest request) {
        String fencing = request.getHeader(Headers.FENCING);
        String lease = request.getHeader(Headers.LEASE);
        // A read names the key's lease in this header, so a writer may expect it to attach one.
        if (fencing == null && lease != null) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Ashlar-Lease needs Ashlar-Fencing. Nothing was changed; to attach a key to a lease, put it with"
                            + " ?lease=ID");
        }
        return Optional.ofNullable(fencing)
                .map(Fences::parse)
                .map(fence -> new FencingToken(fence.lock(), fence.token(), lease(lease)));
    }

    /** Parses {@code Ashlar-Lease}; 0 without the header. */
    static long lease(String header) {
        if (header == null) {
            return 0;
        }
        if (!LEASE.matcher(header).matches()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Ashlar-Lease must be the lease that the lock's response named, such as 694d8948eb578f24");
        }
        return HexFormat.fromHexDigitsToLong(header);
    }

    static FencingToken parse(String header) {
        if (!header.regionMatches(true, 0, ENCODED, 0, ENCODED.length())) {
            return FencingToken.parse(utf8(header));
        }
        FencingToken encoded = FencingToken.parse(header.substring(ENCODED.length()));
        return new FencingToken(
                PercentDecoder.decode(encoded.lock(), false, "the name of the lock in Ashlar-Fencing"),
                encoded.token());
    }

    /** Decodes a header that was sent as raw UTF-8, which the HTTP decoder has read as ISO 8859-1. */
    private static String utf8(String header) {
        if (header.chars().allMatch(c -> c < 0x80)) {
            return header;
        }
        String text = Keys.strictUtf8(header.getBytes(StandardCharsets.ISO_8859_1));
        return text.isEmpty() ? header : text;
    }

    /** Throws {@code cross_shard} unless the fencing token's lock is in the same shard as the write it guards. */
    public static void check(FencingToken fence, int shard, int shards) {
        int lockShard = ShardHash.shardOf(fence.lock(), shards);
        if (lockShard != shard) {
            throw new ApiException(
                    ErrorCode.CROSS_SHARD,
                    "the lock in Ashlar-Fencing is in shard " + lockShard + " and the written key in shard " + shard
                            + ", so the check could not be atomic. Give both names one {tag}, such as lock/{job-7} and "
                            + "state/{job-7}. Nothing was changed");
        }
    }
}
