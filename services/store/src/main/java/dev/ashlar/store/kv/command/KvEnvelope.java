package dev.ashlar.store.kv.command;

import java.util.Objects;
import java.util.Optional;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.Keys;

/**
 * Command together with the metadata that the log stores for it.
 *
 * @param command the mutation
 * @param format data format, from {@link #FORMAT_FIRST} to {@link #FORMAT_MAX}, by whose rules every replica applies
 *     the command (S3): the format at which the cluster was finalized when the command was submitted, and at least the
 *     first format that has the command
 * @param stampMs time of the submitter in milliseconds since 1970; the shard's own time never goes back
 * @param idempotencyKey empty when the client gave none
 * @param requestHash hash of the command when there is an idempotency key, otherwise 0. It reveals a client that uses
 *     the same key for another request
 * @param fence fencing token of the lock that the writer claims to hold; checked when the command is applied
 * @param keyspace keys that the command is for
 * @param isReplay whether the command only asks for the response that is stored for its idempotency key
 */
public record KvEnvelope(
        KvCommand command,
        int format,
        long stampMs,
        String idempotencyKey,
        long requestHash,
        Optional<FencingToken> fence,
        KeyspaceRef keyspace,
        boolean isReplay) {
    /** Format that every release reads. */
    static final int FORMAT_FIRST = 1;

    /** Newest format whose rules this version knows. */
    public static final int FORMAT_MAX = DataDirectory.FORMAT;

    public KvEnvelope {
        Objects.requireNonNull(command);
        if (stampMs < 0) {
            throw new IllegalArgumentException("a stamp is not negative: " + stampMs);
        }
        keyspace.check(command);
        if (idempotencyKey.isEmpty() && (isReplay || command instanceof KvCommand.Batch)) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a replay and a batch need an idempotency key");
        }
        format = Math.max(format, isReplay ? DataDirectory.FORMAT_5 : keyspace.formatOf(command, fence));
    }

    /** An envelope for the key table. */
    KvEnvelope(
            KvCommand command,
            int format,
            long stampMs,
            String idempotencyKey,
            long requestHash,
            Optional<FencingToken> fence) {
        this(command, format, stampMs, idempotencyKey, requestHash, fence, KeyspaceRef.KEY_TABLE, false);
    }

    /** The same command for a keyspace. */
    public KvEnvelope in(KeyspaceRef other) {
        return other.isKeyTable()
                ? this
                : new KvEnvelope(command, format, stampMs, idempotencyKey, requestHash, fence, other, isReplay);
    }

    /** The same command as a request for the stored response only. */
    public KvEnvelope asReplay() {
        return new KvEnvelope(command, format, stampMs, idempotencyKey, requestHash, fence, keyspace, true);
    }

    /** The envelope of one write of a batch. */
    public KvEnvelope with(KvCommand write) {
        return new KvEnvelope(write, format, stampMs, idempotencyKey, requestHash, fence, keyspace, isReplay);
    }

    public static KvEnvelope of(KvCommand command, long stampMs, Optional<String> idempotencyKey) {
        return of(command, FORMAT_FIRST, stampMs, idempotencyKey, Optional.empty());
    }

    public static KvEnvelope of(
            KvCommand command,
            int format,
            long stampMs,
            Optional<String> idempotencyKey,
            Optional<FencingToken> fence) {
        if (idempotencyKey.isEmpty()) {
            return new KvEnvelope(command, format, stampMs, "", 0, fence);
        }
        String key = idempotencyKey.get();
        Keys.checkIdempotencyKey(key);
        return new KvEnvelope(command, format, stampMs, key, KvCommandCodec.hash(command), fence);
    }
}
