package dev.ashlar.store.kv.command;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Keys;

/**
 * Fencing token: the proof that a writer holds a lock, {@code Ashlar-Fencing: name=token}. It is checked when the write
 * is applied, in the same log that decides who holds the lock, so nothing can come between the check and the write.
 *
 * @param token revision at which the lock was acquired
 * @param lease in a keyspace, the lease of the lock from {@code Ashlar-Lease}; 0 for any. It distinguishes two
 *     acquisitions with equal tokens, since a keyspace that was deleted and created again repeats its revisions
 */
public record FencingToken(String lock, long token, long lease) {
    private static final int DIGITS_MAX = 18;

    public FencingToken {
        Keys.check(lock);
        if (token < 1) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a fencing token is at least 1, not " + token);
        }
    }

    public FencingToken(String lock, long token) {
        this(lock, token, 0);
    }

    /** Whether this token matches a lock in a keyspace, given the create revision and the lease of the lock's key. */
    public boolean isOf(long createRevision, long keyLease) {
        return createRevision == token && keyLease != 0 && (lease == 0 || lease == keyLease);
    }

    /**
     * The error for a write whose writer no longer holds the lock.
     *
     * @param current token of the present holder; 0 when the lock is free
     */
    public ApiException refusal(long current) {
        String holder = current == token ? "under another lease" : "under token " + current;
        return new ApiException(
                ErrorCode.FENCED,
                "the lock that token " + token + " belongs to is held " + (current == 0 ? "by nobody" : holder)
                        + " now, nothing was changed");
    }

    /** Parses the header. The name may contain {@code =}: the token follows the last one. */
    public static FencingToken parse(String header) {
        int equals = header.lastIndexOf('=');
        String digits = equals < 0 ? "" : header.substring(equals + 1).strip();
        if (equals < 1 || digits.length() > DIGITS_MAX || !digits.matches("[1-9][0-9]*")) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Ashlar-Fencing must be the name of a lock and its token, such as jobs/{7}=42");
        }
        return new FencingToken(header.substring(0, equals).strip(), Long.parseLong(digits));
    }
}
