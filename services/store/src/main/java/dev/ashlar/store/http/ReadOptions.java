package dev.ashlar.store.http;

import java.util.Set;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;

/**
 * The consistency, conditions and long-poll time of a read.
 *
 * @param stale true for {@code consistency=stale}, false for a linearizable read
 * @param maxStalenessMs how far the replica that serves a stale read may lag, in milliseconds; {@link Long#MAX_VALUE}
 *     for no limit
 * @param conditions the headers {@code If-Match} and {@code If-None-Match}
 * @param waitMs how long to wait for the key to be created, or to stop matching {@code If-None-Match}, in milliseconds;
 *     0 for no wait
 */
record ReadOptions(boolean stale, long maxStalenessMs, Conditions conditions, long waitMs) {
    /**
     * Query parameter that marks a read as coming from the tool that restores a backup. Such reads are served even
     * while the restore blocks all other clients' access to the keys.
     */
    static final String RESTORE = "restore";

    private static final Set<String> PARAMETERS = Set.of("consistency", "max_staleness", "wait", RESTORE);
    static final ReadOptions PLAIN = new ReadOptions(false, Long.MAX_VALUE, Conditions.NONE, 0);

    /**
     * Parses the query string of a read.
     *
     * @throws ApiException {@code invalid_argument}, naming the invalid parameter
     */
    static ReadOptions parse(String rawQuery, Conditions conditions) {
        if (rawQuery == null && conditions == Conditions.NONE) {
            return PLAIN;
        }
        QueryString query = QueryString.parse(rawQuery, PARAMETERS);
        query.flag(RESTORE); // Throws unless the value is true or false.
        boolean stale = stale(query);
        if (query.has("max_staleness") && !stale) {
            throw bad("parameter 'max_staleness' needs consistency=stale");
        }
        long maxStalenessMs = query.durationMs("max_staleness", 0, Limits.TTL_MS_MAX, Long.MAX_VALUE);
        long waitMs = query.durationMs("wait", 0, Limits.WAIT_MS_MAX, 0);
        return new ReadOptions(stale, maxStalenessMs, conditions, waitMs);
    }

    /** Whether {@code consistency} asks for a stale read. */
    static boolean stale(QueryString query) {
        String consistency = query.get("consistency").orElse("linearizable");
        return switch (consistency) {
            case "linearizable" -> false;
            case "stale" -> true;
            default -> throw bad("parameter 'consistency' is '" + consistency + "'; it must be linearizable or stale");
        };
    }

    private static ApiException bad(String detail) {
        return new ApiException(ErrorCode.INVALID_ARGUMENT, detail);
    }
}
