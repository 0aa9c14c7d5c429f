package dev.ashlar.cli;

import dev.ashlar.common.error.ErrorCode;

/** The exit codes of the process. Scripts rely on the numbers, so they never change. */
public enum ExitCode {
    /** The command succeeded. */
    OK(0),
    /** The command ran, but its result is negative: the key does not exist, or a checked condition is false. */
    NO(1),
    /** The command line is wrong; nothing was sent. */
    USAGE(2),
    /** The cluster rejected the request, or a local operation such as a file read failed. The message says why. */
    REFUSED(3),
    /** No server responded, or there is no leader. The outcome of a write may be unknown; the message says if it is. */
    UNREACHABLE(4),
    /** The child command that the user asked to run exists but cannot be executed. Shells use the same code. */
    NOT_EXECUTABLE(126),
    /** The child command that the user asked to run was not found. Shells use the same code. */
    NO_COMMAND(127);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** The exit code for an error of the API. */
    public static ExitCode of(ErrorCode code) {
        return switch (code) {
            case NOT_FOUND, LEASE_NOT_FOUND -> NO;
            case NO_LEADER, DRAINING, TIMEOUT, LOGIN_UNAVAILABLE -> UNREACHABLE;
            case INVALID_ARGUMENT,
                    UNAUTHENTICATED,
                    FORBIDDEN,
                    METHOD_NOT_ALLOWED,
                    CROSS_SHARD,
                    LOCKED,
                    CONFLICT,
                    COMPACTED,
                    REVISION_MISMATCH,
                    EXISTS,
                    FENCED,
                    KEY_TOO_LONG,
                    VALUE_TOO_LARGE,
                    UNSUPPORTED_MEDIA_TYPE,
                    TOO_MANY_REQUESTS,
                    INTERNAL,
                    DISK_FULL,
                    KEYSPACE_FULL,
                    RESTORING,
                    STALE -> REFUSED;
        };
    }
}
