package dev.ashlar.store.api;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.row.Keys;

/**
 * Which fences can be checked: those whose lock lives in the shard of the write, since one log then decides both. A
 * check in another shard could be overtaken by the next holder before the write is applied; rather than promise what
 * cannot be kept, it is refused (ADR 009).
 */
public final class Fences {
    /** Begins a name in the form of RFC 8187: percent-encoded, since headers are ASCII. */
    private static final String ENCODED = "UTF-8''";

    private Fences() {}

    /** The lock that a writer says it holds; throws {@code invalid_argument} when its header is not valid. */
    public static Optional<FencingToken> of(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(Headers.FENCING)).map(Fences::parse);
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

    /** Many programs send the bytes of their text as they are, and the server takes each for a character. */
    private static String utf8(String header) {
        if (header.chars().allMatch(c -> c < 0x80)) {
            return header;
        }
        String text = Keys.strictUtf8(header.getBytes(StandardCharsets.ISO_8859_1));
        return text.isEmpty() ? header : text;
    }

    /** Throws {@code cross_shard} unless the lock lives in the shard. */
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
