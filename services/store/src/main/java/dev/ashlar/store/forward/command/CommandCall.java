package dev.ashlar.store.forward.command;

import java.util.Optional;

import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.Keys;

/**
 * A command with what its client said about it. Throws {@link dev.ashlar.common.error.ApiException} when the key is not
 * valid, or the keyspace has no such command.
 */
public record CommandCall(
        KvCommand command, Optional<String> idempotencyKey, Optional<FencingToken> fence, KeyspaceRef keyspace) {
    public CommandCall {
        idempotencyKey.ifPresent(Keys::checkIdempotencyKey);
        keyspace.check(command);
    }

    /** A command for the key table. */
    public CommandCall(KvCommand command, Optional<String> idempotencyKey, Optional<FencingToken> fence) {
        this(command, idempotencyKey, fence, KeyspaceRef.KEY_TABLE);
    }

    /** The same command for a keyspace. */
    public CommandCall in(KeyspaceRef other) {
        return other.equals(keyspace) ? this : new CommandCall(command, idempotencyKey, fence, other);
    }

    /** The oldest data format that has this call. */
    public int format() {
        return keyspace.formatOf(command, fence);
    }

    public static CommandCall of(KvCommand command) {
        return new CommandCall(command, Optional.empty(), Optional.empty());
    }
}
