package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvResultCodec;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Idempotency window: the responses to requests with an idempotency key, so that a retry is applied once and gets the
 * first response again (S4).
 *
 * <ol>
 *   <li>A response is valid for {@code windowMs} of the shard's time. Within that time, the same key with another
 *       request is refused. Afterwards the key counts as new.
 *   <li>Responses occupy numbered <em>places</em>, the slots of a FIFO queue. A large response takes several places:
 *       the first refers to the response, and the others are empty. There are {@code answersMax} places. A new response
 *       evicts the oldest, and every command deletes a few expired ones. So the bytes are bounded, too, and the content
 *       depends on the log alone and is the same on every replica (S3).
 *   <li>From data format 5 on, no response is evicted while it is <em>young</em>: younger than
 *       {@link Limits#IDEMPOTENCY_YOUNG_MS}. The window then grows beyond {@code answersMax}, as far as the leader's
 *       {@link ResponseBudget} lets it, and shrinks by a few places with every later command.
 *   <li>A key that is reused after its response has expired may still have its old place. Deleting that place leaves
 *       the newer response alone, since the response contains its own number.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class IdempotencyWindow {
    /** Rows as the applying thread sees them, including the changes of this turn. */
    interface Table {
        Optional<byte[]> read(byte[] key) throws IOException;

        void put(byte[] key, byte[] value);

        void delete(byte[] key);
    }

    private static final int PRUNED_PER_COMMAND_MAX = 4;
    private static final long UNKNOWN = -1;

    /** Size of a place's row without the idempotency key: the row's key, and the time. */
    private static final int ORDER_ROW_BYTES = 16;

    private record Answer(long number, long atMs, long requestHash, KvResult result) {}

    private final Table table;
    private final long answersMax;
    private final long windowMs;
    private final ResponseBudget budget;
    /** Time of the oldest response. This cache saves a read per command, and can be rebuilt from the rows. */
    private long oldestAtMs = UNKNOWN;

    IdempotencyWindow(Table table, long answersMax, long windowMs, ResponseBudget budget) {
        this.budget = budget;
        this.table = table;
        this.answersMax = answersMax;
        this.windowMs = windowMs;
    }

    /** Must be called when all rows were replaced. */
    void reset() {
        oldestAtMs = UNKNOWN;
    }

    /** Deletes a few responses that have expired, or that are beyond {@code answersMax} and no longer young. */
    void prune(ShardCounters counters) throws IOException {
        for (int i = 0; i < PRUNED_PER_COMMAND_MAX && counters.firstAnswer < counters.nextAnswer; i++) {
            long ageMs = oldestAgeMs(counters);
            if (ageMs < windowMs && !(isOverfull(counters) && ageMs >= Limits.IDEMPOTENCY_YOUNG_MS)) {
                return;
            }
            forgetOldest(counters);
        }
    }

    /** Returns the age of the oldest response. The window must not be empty. */
    private long oldestAgeMs(ShardCounters counters) throws IOException {
        if (oldestAtMs == UNKNOWN) {
            oldestAtMs = order(counters.firstAnswer).varint();
        }
        return counters.timeMs - oldestAtMs;
    }

    /**
     * Whether more than {@code answersMax} places are in use. Only commands of data format 5 cause that, so logs of
     * earlier releases are applied as before.
     */
    private boolean isOverfull(ShardCounters counters) {
        return counters.nextAnswer - counters.firstAnswer > answersMax;
    }

    /** Returns the first response to this request, a refusal when the key was used for another request, or nothing. */
    Optional<KvResult> recall(KvEnvelope envelope, long timeMs) throws IOException {
        Optional<Answer> answer = answer(row(name(envelope)));
        if (answer.isEmpty() || answer.get().atMs() + windowMs <= timeMs) {
            return Optional.empty();
        }
        return Optional.of(
                answer.get().requestHash() == envelope.requestHash()
                        ? answer.get().result()
                        : new KvResult.Rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "this Idempotency-Key was used for another request before"));
    }

    /**
     * Whether a response is stored. A response that asks for a retry is not stored, so that the retry is executed. Nor
     * is the response to a read-only transaction, which can safely run twice. A response is stored even if the request
     * was refused or took a branch without writes: a delayed duplicate must not make a change that the first response
     * reported as not made.
     *
     * <p>From format 2 on, the response to a writer that has lost its lock is not stored either: the next holder may
     * send the same request, and must not get that response. A delayed duplicate of the first request does nothing,
     * since its token never becomes valid again.
     */
    static boolean keeps(KvEnvelope envelope, KvResult result) {
        boolean tryAgain = isRejected(result, ErrorCode.TOO_MANY_REQUESTS)
                || isRejected(result, ErrorCode.KEYSPACE_FULL)
                || isRejected(result, ErrorCode.RESTORING);
        boolean lockLost = envelope.format() >= 2 && isRejected(result, ErrorCode.FENCED);
        // A keyspace that is closed now may be open for the retry.
        boolean closed = !envelope.keyspace().isKeyTable()
                && (isRejected(result, ErrorCode.CONFLICT)
                        || isRejected(result, ErrorCode.FORBIDDEN)
                        || isRejected(result, ErrorCode.NO_LEADER));
        return !tryAgain && !lockLost && !isHarmless(envelope) && !closed;
    }

    /** Whether a request is a read-only transaction. */
    static boolean isHarmless(KvEnvelope envelope) {
        return envelope.command() instanceof KvCommand.Txn txn && txn.readsOnly();
    }

    private static boolean isRejected(KvResult result, ErrorCode code) {
        return result instanceof KvResult.Rejected rejected && rejected.code() == code;
    }

    /** Stores a response. */
    void remember(KvEnvelope envelope, KvResult result, ShardCounters counters) throws IOException {
        long number = counters.nextAnswer;
        ByteWriter answer = new ByteWriter(48);
        answer.varint(number);
        answer.varint(counters.timeMs);
        answer.fixed64(envelope.requestHash());
        KvResultCodec.write(answer, result);
        byte[] row = answer.toBytes();
        long places = Math.min(1 + row.length / Limits.IDEMPOTENCY_PLACE_BYTES, answersMax);
        // A leader that does not know of the finalization yet still names an older format. Its commands must not evict
        // the young responses of an overfull window.
        boolean keepsYoung = envelope.format() >= DataDirectory.FORMAT_5 || isOverfull(counters);
        for (long evicted = 0; evicted < places && number + places - counters.firstAnswer > answersMax; evicted++) {
            if (keepsYoung && oldestAgeMs(counters) < Limits.IDEMPOTENCY_YOUNG_MS) {
                break;
            }
            forgetOldest(counters);
        }
        byte[] name = name(envelope);
        if (keepsYoung) {
            long bytes = row.length + 2L * name.length + places * ORDER_ROW_BYTES;
            budget.add(envelope.keyspace().tenant(), bytes, counters.timeMs);
        }
        table.put(row(name), row);
        table.put(Rows.answerOrder(number), order(counters.timeMs, name));
        for (long empty = number + 1; empty < number + places; empty++) {
            table.put(Rows.answerOrder(empty), order(counters.timeMs, new byte[0]));
        }
        counters.nextAnswer += places;
    }

    /** The key of the row in which the response for an idempotency key is stored. */
    static byte[] row(KeyspaceRef keyspace, String idempotencyKey) {
        return row(name(keyspace, idempotencyKey));
    }

    private static byte[] name(KvEnvelope envelope) {
        return name(envelope.keyspace(), envelope.idempotencyKey());
    }

    /**
     * Encodes an idempotency key. Outside the key table it gets a prefix: 0xff, which never occurs in UTF-8, and the
     * number of the keyspace.
     */
    private static byte[] name(KeyspaceRef keyspace, String idempotencyKey) {
        byte[] key = idempotencyKey.getBytes(StandardCharsets.UTF_8);
        return keyspace.isKeyTable()
                ? key
                : ByteBuffer.allocate(1 + Integer.BYTES + key.length)
                        .put((byte) 0xff)
                        .putInt(keyspace.number())
                        .put(key)
                        .array();
    }

    private static byte[] row(byte[] name) {
        return ByteBuffer.allocate(1 + name.length).put(Rows.ANSWER).put(name).array();
    }

    private static byte[] order(long atMs, byte[] name) {
        ByteWriter order = new ByteWriter(48);
        order.varint(atMs);
        order.block(name);
        return order.toBytes();
    }

    private void forgetOldest(ShardCounters counters) throws IOException {
        long number = counters.firstAnswer++;
        ByteReader order = order(number);
        order.varint();
        byte[] name = order.block(Integer.MAX_VALUE);
        if (name.length > 0) {
            byte[] key = row(name);
            Optional<Answer> answer = answer(key);
            if (answer.isPresent() && answer.get().number() == number) {
                table.delete(key);
            }
        }
        table.delete(Rows.answerOrder(number));
        oldestAtMs = UNKNOWN;
    }

    private ByteReader order(long number) throws IOException {
        byte[] row = table.read(Rows.answerOrder(number))
                .orElseThrow(() -> new IOException("answer " + number + " is missing in its order"));
        return new ByteReader(row, 0, row.length);
    }

    private Optional<Answer> answer(byte[] key) throws IOException {
        Optional<byte[]> row = table.read(key);
        if (row.isEmpty()) {
            return Optional.empty();
        }
        ByteReader in = new ByteReader(row.get(), 0, row.get().length);
        long number = in.varint();
        long atMs = in.varint();
        long hash = in.fixed64();
        KvResult result = KvResultCodec.read(in)
                .orElseThrow(() -> new IOException("a remembered answer is not what this version wrote"));
        return Optional.of(new Answer(number, atMs, hash, result));
    }
}
