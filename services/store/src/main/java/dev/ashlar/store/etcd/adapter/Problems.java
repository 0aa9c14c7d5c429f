package dev.ashlar.store.etcd.adapter;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.kv.command.KeyspaceRef;

/** Errors of the keyspaces in the words of the HTTP API. */
public final class Problems {
    private Problems() {}

    public static ApiException of(Throwable failed) {
        EtcdError error = failed instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
        String why = error.text().replaceFirst("^ashlar: ", "");
        return switch (error) {
            case HAS_KEYS,
                    OTHER_RESTORE,
                    COPY_BEHIND,
                    COPY_DIFFERS,
                    TOO_MANY_USERS,
                    KEYSPACE_STAYS,
                    TOO_MANY_KEYSPACES -> new ApiException(ErrorCode.CONFLICT, why);
            case NOT_A_REQUEST, BAD_KEYSPACE_NAME -> new ApiException(ErrorCode.INVALID_ARGUMENT, why);
            case USER_EMPTY -> KeyspaceRef.loginRequired();
            case RESTORING, COPYING, REVOKING -> KeyspaceRef.refusal(error);
            case JOINING ->
                new ApiException(ErrorCode.NO_LEADER, failed.getMessage().replaceFirst("^ashlar: ", ""), 1_000);
            case NO_KEYSPACE -> new ApiException(ErrorCode.NOT_FOUND, why);
            case NO_LEADER, NOT_FINALIZED, NO_KEY_TABLE -> new ApiException(ErrorCode.NO_LEADER, why, 1_000);
            case NO_SPACE -> new ApiException(ErrorCode.DISK_FULL, why);
            case TOO_MANY_REQUESTS -> new ApiException(ErrorCode.TOO_MANY_REQUESTS, why, 1_000);
            case TIMEOUT -> new ApiException(ErrorCode.TIMEOUT, why + ". Send the same request again");
            default -> new ApiException(ErrorCode.INTERNAL, why);
        };
    }
}
