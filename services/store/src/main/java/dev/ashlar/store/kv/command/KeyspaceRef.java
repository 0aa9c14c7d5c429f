package dev.ashlar.store.kv.command;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Target of a command or a read of the HTTP API: the key table of the shard, or one of the keyspaces of shard 0.
 *
 * @param number number of the keyspace, which is never used again; negative for the key table
 * @param hasToken whether the request had a valid access token of the cluster. If so, etcd's users and roles do not
 *     apply, as on etcd's port
 */
public record KeyspaceRef(int number, boolean hasToken) {
    public static final KeyspaceRef KEY_TABLE = new KeyspaceRef(-1, false);

    public boolean isKeyTable() {
        return number < 0;
    }

    /**
     * The keyspace to which a command's use of queues and budgets is charged, and the {@link dev.ashlar.raft.Scope} of
     * a read. The key table counts as {@code default}.
     */
    public int tenant() {
        return isKeyTable() ? Keyspaces.DEFAULT : number;
    }

    /** Throws {@code invalid_argument} if the command needs the key table and this is another keyspace. */
    public void check(KvCommand command) {
        boolean isServed =
                switch (command) {
                    case KvCommand.Put _,
                            KvCommand.Renew _,
                            KvCommand.Txn _,
                            KvCommand.Batch _,
                            KvCommand.Delete _,
                            KvCommand.DeleteRange _,
                            KvCommand.DeleteKeys _,
                            KvCommand.FindLocks _ -> true;
                    default -> isKeyTable();
                };
        if (!isServed) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a keyspace has no such command. Nothing was changed");
        }
    }

    /**
     * Returns the oldest data format that the envelope of this command may name for this target. Stores that do not
     * read that format skip the command.
     */
    public int formatOf(KvCommand command, Optional<FencingToken> fence) {
        if (command instanceof KvCommand.Renew || command instanceof KvCommand.Batch) {
            return DataDirectory.FORMAT_5;
        }
        if (isKeyTable()) {
            return KvEnvelope.FORMAT_FIRST;
        }
        return fence.isPresent() || hasTtl(command) || command instanceof KvCommand.FindLocks
                ? DataDirectory.FORMAT_5
                : KeyTableStatus.FORMAT;
    }

    private static boolean hasTtl(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put -> put.ttlMs() != 0;
            case KvCommand.Txn txn ->
                Stream.of(txn.then(), txn.otherwise())
                        .flatMap(List::stream)
                        .anyMatch(step -> step instanceof TxnOp.Put(KvCommand.Put put) && put.ttlMs() != 0);
            default -> false;
        };
    }

    /** Throws {@code forbidden} when only etcd's users may use the keyspace. */
    public void checkLogins(AuthRow auth) {
        if (auth.getEnabled() && !hasToken) {
            throw loginRequired();
        }
    }

    public static ApiException loginRequired() {
        return new ApiException(
                ErrorCode.FORBIDDEN,
                "this keyspace requires a login of one of etcd's users, which the HTTP API does not take. Nothing was"
                        + " changed; use etcd's API, or give the cluster tokens");
    }

    /** Throws while a keyspace has only a part of its keys, as during a restore or the revocation of a large lease. */
    public static void checkThatOpen(Keyspace keyspace) {
        try {
            keyspace.checkThatOpen();
        } catch (EtcdException closed) {
            throw refusal(closed.error());
        }
    }

    /** Why a keyspace is closed, as an error of the HTTP API. */
    public static ApiException refusal(EtcdError closed) {
        boolean endsSoon = closed == EtcdError.REVOKING || closed == EtcdError.JOINING;
        return new ApiException(
                endsSoon ? ErrorCode.TOO_MANY_REQUESTS : ErrorCode.RESTORING,
                closed.text().replaceFirst("^ashlar: ", ""));
    }

    /** The refusal for a keyspace that was deleted. It is not a 404, which clients would mistake for a missing key. */
    public static ApiException deleted() {
        return new ApiException(ErrorCode.CONFLICT, "the keyspace was deleted. Nothing was changed");
    }
}
