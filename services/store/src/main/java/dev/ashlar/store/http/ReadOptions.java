package dev.ashlar.store.http;

import java.util.Set;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;

/**
 * How a client wants to read.
 *
 * @param maxStalenessMs how old a stale answer may be, in milliseconds; {@link Long#MAX_VALUE} for any age
 * @param conditions what the client has seen already
 * @param waitMs how long to wait for a change, in milliseconds; 0 for not at all
 */
record ReadOptions(boolean stale, long maxStalenessMs, Conditions conditions, long waitMs) {
    /** Flag of a read that passes while a restore has closed the keys. */
    static final String RESTORE = "restore";

    private static final Set<String> PARAMETERS = Set.of("consistency", "max_staleness", "wait", RESTORE);
    static final ReadOptions PLAIN = new ReadOptions(false, Long.MAX_VALUE, Conditions.NONE, 0);

    /** @throws ApiException {@code invalid_argument}, naming what is wrong */
    static ReadOptions parse(String rawQuery, Conditions conditions) {
        if (rawQuery == null && conditions == Conditions.NONE) {
            return PLAIN;
        }
        QueryString query = QueryString.parse(rawQuery, PARAMETERS);
        query.flag(RESTORE); // refuses another value than true or false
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
