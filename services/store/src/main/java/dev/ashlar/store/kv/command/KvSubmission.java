package dev.ashlar.store.kv.command;

import java.util.Objects;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.row.Keys;

/**
 * Command that this replica submits to its shard's log, with the callback for the result. This replica applies the
 * envelope without decoding; the other replicas decode {@link #bytes()}.
 */
public final class KvSubmission implements Command {
    private final KvEnvelope envelope;
    private final byte[] bytes;
    private final KvCallback callback;
    private long appliedNanos;

    public KvSubmission(KvEnvelope envelope, KvCallback callback) {
        this.envelope = envelope;
        this.bytes = KvCommandCodec.encode(envelope);
        this.callback = Objects.requireNonNull(callback);
    }

    /**
     * Creates a submission.
     *
     * @param nowMs time of the submitter in milliseconds since 1970
     * @param idempotencyKey see api.md; at most {@code Limits.IDEMPOTENCY_KEY_BYTES_MAX} bytes
     * @throws dev.ashlar.common.error.ApiException when the idempotency key is not valid
     */
    public static KvSubmission of(KvCommand command, long nowMs, Optional<String> idempotencyKey, KvCallback callback) {
        return new KvSubmission(KvEnvelope.of(command, nowMs, idempotencyKey), callback);
    }

    /**
     * Creates a submission that takes effect only while its writer holds a lock, if {@code fence} is present.
     *
     * @param format data format at which the cluster is finalized
     */
    public static KvSubmission of(
            KvCommand command,
            int format,
            long nowMs,
            Optional<String> idempotencyKey,
            Optional<FencingToken> fence,
            KeyspaceRef keyspace,
            KvCallback callback) {
        int known = Math.min(format, KvEnvelope.FORMAT_MAX);
        return new KvSubmission(
                KvEnvelope.of(command, known, nowMs, idempotencyKey, fence).in(keyspace), callback);
    }

    /**
     * Creates a submission of a range deletion whose range the leader has narrowed ({@link NarrowRange}). The request
     * hash is that of the client's original range, so a retry gets the stored response, even through a leader that
     * submits the range unchanged.
     *
     * @param format data format at which the cluster is finalized
     */
    public static KvSubmission ofRange(
            KvCommand.DeleteRange range,
            RangeKeys found,
            int format,
            long nowMs,
            String idempotencyKey,
            KeyspaceRef keyspace,
            KvCallback callback) {
        Keys.checkIdempotencyKey(idempotencyKey);
        KvEnvelope envelope = new KvEnvelope(
                NarrowRange.of(range, found),
                Math.min(format, KvEnvelope.FORMAT_MAX),
                nowMs,
                idempotencyKey,
                KvCommandCodec.hash(range),
                Optional.empty());
        return new KvSubmission(envelope.in(keyspace), callback);
    }

    /**
     * Creates a submission of a part of a range deletion: the keys that the leader has found, in one command, so that
     * readers see all of the deletions or none. A key that was written after the search has another revision and stays.
     *
     * @param callback gets {@link KvResult.RangeDeleted}, with the key after which the next part begins
     */
    public static KvSubmission ofKeys(
            RangeKeys found, int format, long nowMs, KeyspaceRef keyspace, KvCallback callback) {
        KvCallback withPlace = new KvCallback() {
            @Override
            public void applied(KvResult result) {
                callback.applied(
                        result instanceof KvResult.RangeDeleted part
                                ? new KvResult.RangeDeleted(part.deleted(), found.boundary(), found.lastKey())
                                : result);
            }

            @Override
            public void failed(Failure why) {
                callback.failed(why);
            }
        };
        return of(
                new KvCommand.DeleteKeys(found.keys()),
                format,
                nowMs,
                Optional.empty(),
                Optional.empty(),
                keyspace,
                withPlace);
    }

    /** The same submission as a request for the stored response only. */
    public KvSubmission asReplay() {
        return new KvSubmission(envelope.asReplay(), callback);
    }

    /** Returns the submitted command. */
    public KvCommand command() {
        return envelope.command();
    }

    public KvEnvelope envelope() {
        return envelope;
    }

    public void applied(KvResult result) {
        callback.applied(result);
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public int tenant() {
        return envelope.keyspace().tenant();
    }

    /**
     * Gives locks and TTL renewals the priority of keep-alives, since they are the HTTP API's equivalent of leases. An
     * unlock has the same priority, so that a lock and its unlock keep their order.
     */
    @Override
    public Priority priority() {
        return switch (command()) {
            case KvCommand.Lock _, KvCommand.Unlock _, KvCommand.Renew _ -> Priority.KEEP_ALIVE;
            default -> Priority.NORMAL;
        };
    }

    public void took(long nanos) {
        appliedNanos = nanos;
    }

    @Override
    public long appliedNanos() {
        return appliedNanos;
    }

    @Override
    public int rows() {
        return switch (envelope.command()) {
            case KvCommand.Txn txn ->
                txn.compares().size()
                        + Math.max(txn.then().size(), txn.otherwise().size());
            case KvCommand.DeleteRange range -> Limits.RANGE_DELETE_KEYS_MAX;
            case KvCommand.DeleteKeys deletion -> deletion.keys().size();
            case KvCommand.Batch batch -> batch.writes().size();
            default -> 1;
        };
    }

    @Override
    public void failed(Failure failure) {
        callback.failed(failure);
    }
}
