package dev.ashlar.store.forward;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.raft.Command;

/**
 * Reason why a request for a shard's leader has no result, and the error that each API reports for it.
 *
 * @param detail what failed, whether anything was changed, and what to do
 */
public record Failure(Kind kind, String detail) {
    /** Kinds of failure. All but {@link #UNKNOWN} promise that nothing was changed. */
    public enum Kind {
        NO_LEADER(ErrorCode.NO_LEADER, 1_000, EtcdError.NO_LEADER),
        /** The leader is deleting the keys of a large lease. */
        REVOKING(ErrorCode.NO_LEADER, 1_000, EtcdError.REVOKING),
        /** The deadline has passed, or the client has gone. */
        EXPIRED(ErrorCode.NO_LEADER, 1_000, EtcdError.TIMEOUT),
        OVERLOADED(ErrorCode.TOO_MANY_REQUESTS, 1_000, EtcdError.TOO_MANY_REQUESTS),
        DISK_FULL(ErrorCode.DISK_FULL, 5_000, EtcdError.NO_SPACE),
        /** The version of the leader does not know the request. */
        UNSUPPORTED(ErrorCode.CONFLICT, -1, EtcdError.NOT_FINALIZED),
        /** The write may have been applied, or may still be. */
        UNKNOWN(ErrorCode.TIMEOUT, -1, EtcdError.TIMEOUT);

        private final ErrorCode httpError;
        private final long retryAfterMs;
        private final EtcdError etcdError;

        Kind(ErrorCode httpError, long retryAfterMs, EtcdError etcdError) {
            this.httpError = httpError;
            this.retryAfterMs = retryAfterMs;
            this.etcdError = etcdError;
        }
    }

    /** Translates what the Raft group of a shard reports for a command. */
    public static Failure of(int shard, Command.Failure failure) {
        return switch (failure) {
            case NOT_LEADER -> noLeader(shard, "leadership is moving");
            case OVERLOADED -> overloaded(shard);
            case DISK_FULL ->
                new Failure(
                        Kind.DISK_FULL,
                        "the disk of the leader of shard " + shard
                                + " is full: it refuses writes until there is space; reads continue");
            case UNKNOWN -> unknown("the leader of shard " + shard + " could not confirm the write");
        };
    }

    public static Failure noLeader(int shard, String why) {
        return new Failure(
                Kind.NO_LEADER,
                "shard " + shard + " has no leader that can be reached: " + why + ". Nothing was changed");
    }

    public static Failure expired(int shard) {
        return new Failure(Kind.EXPIRED, "no leader of shard " + shard + " responded in time. Nothing was changed");
    }

    public static Failure unsupported(int shard) {
        return new Failure(
                Kind.UNSUPPORTED,
                "the store that leads shard " + shard
                        + " has an earlier version, which does not know this request. Nothing was changed");
    }

    static Failure overloaded(int shard) {
        return new Failure(Kind.OVERLOADED, "too many requests wait for shard " + shard + ". Nothing was changed");
    }

    static Failure unknown(String why) {
        return new Failure(Kind.UNKNOWN, why + "; the outcome is unknown: the write may take effect, or not.");
    }

    public ApiException httpError() {
        return new ApiException(kind.httpError, detail, kind.retryAfterMs);
    }

    public EtcdError etcdError() {
        return kind.etcdError;
    }
}
