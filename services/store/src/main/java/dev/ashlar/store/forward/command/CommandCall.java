package dev.ashlar.store.forward.command;

import java.util.Optional;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.Keys;

/**
 * A command with what its client said about it. Throws {@link dev.ashlar.common.error.ApiException} when the key is not
 * valid, or the keyspace has no such command.
 *
 * @param attempt present for a client's write with an idempotency key
 */
public record CommandCall(
        KvCommand command,
        Optional<String> idempotencyKey,
        Optional<FencingToken> fence,
        KeyspaceRef keyspace,
        Optional<Attempt> attempt) {
    public CommandCall {
        idempotencyKey.ifPresent(Keys::checkIdempotencyKey);
        keyspace.check(command);
    }

    public CommandCall(
            KvCommand command, Optional<String> idempotencyKey, Optional<FencingToken> fence, KeyspaceRef keyspace) {
        this(command, idempotencyKey, fence, keyspace, Optional.empty());
    }

    /** A command for the key table. */
    public CommandCall(KvCommand command, Optional<String> idempotencyKey, Optional<FencingToken> fence) {
        this(command, idempotencyKey, fence, KeyspaceRef.KEY_TABLE);
    }

    /** The same command for a keyspace. */
    public CommandCall in(KeyspaceRef other) {
        return other.equals(keyspace) ? this : new CommandCall(command, idempotencyKey, fence, other, attempt);
    }

    /** The same command as an attempt of a write with an idempotency key. */
    public CommandCall as(Attempt keyed) {
        return new CommandCall(command, idempotencyKey, fence, keyspace, Optional.of(keyed));
    }

    boolean isReplay() {
        return attempt.isPresent() && attempt.get().isReplay();
    }

    boolean isTooOld() {
        return attempt.isPresent() && attempt.get().isTooOld();
    }

    /** The oldest data format that has this call. */
    public int format() {
        return isReplay() ? DataDirectory.FORMAT_5 : keyspace.formatOf(command, fence);
    }

    public static CommandCall of(KvCommand command) {
        return new CommandCall(command, Optional.empty(), Optional.empty());
    }
}
