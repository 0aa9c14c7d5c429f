package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * Executor of the HTTP API's transactions. It runs one transaction at a time, and tracks how many bytes the
 * transactions of the current log entry have read.
 *
 * <ol>
 *   <li>Every compare is checked against the keys as the previous commands have left them. Together the compares choose
 *       the branch.
 *   <li>The bytes that a transaction reads have three limits: one for each transaction, one for a response that is
 *       stored for its idempotency key, and one for the whole log entry, whose responses are in memory together (S8).
 *       Lengths are looked up first, so a value beyond a limit is never read, and the transaction does nothing at all.
 *       The limits depend on the log and on the keys alone, so every replica refuses the same transactions (S3).
 *   <li>The steps run in order, each on the result of the previous ones. A step cannot fail, so the transaction is all
 *       or nothing. The whole transaction is in one log entry, so readers see all or nothing, too.
 * </ol>
 */
final class TxnRun {
    /** Target of a transaction's writes. */
    interface Writes {
        KvResult.Written write(KvCommand.Put put) throws IOException;

        /** Deletes a key. Returns the revision of the deletion, or 0 when there is no such key. */
        long delete(String key) throws IOException;

        long revision();
    }

    /** Stand-in for a transaction that only reads a view at this revision. */
    record NoWrites(long revision) implements Writes {
        @Override
        public KvResult.Written write(KvCommand.Put put) {
            throw new IllegalStateException("this transaction only reads");
        }

        @Override
        public long delete(String key) {
            throw new IllegalStateException("this transaction only reads");
        }
    }

    private long leftInEntryBytes = Limits.ENTRY_READ_BYTES_MAX;
    private KeySource keys;

    /** Must be called before the transactions of each log entry, which has a limit of its own. */
    void beginEntry() {
        leftInEntryBytes = Limits.ENTRY_READ_BYTES_MAX;
    }

    /** @param kept whether the response is stored for its idempotency key */
    KvResult run(KvCommand.Txn txn, KeySource source, Writes writes, boolean kept) throws IOException {
        keys = source;
        long comparedBytes = comparedBytes(txn.compares());
        if (comparedBytes > leftInEntryBytes) {
            return entryIsFull();
        }
        leftInEntryBytes -= comparedBytes;
        boolean holds = true;
        for (TxnCompare compare : txn.compares()) {
            holds = holds && holds(compare);
        }
        List<TxnOp> steps = holds ? txn.then() : txn.otherwise();
        long answeredBytes = answeredBytes(steps);
        if (kept && answeredBytes > Limits.TXN_KEPT_READ_BYTES_MAX) {
            return tooLarge(Limits.TXN_KEPT_READ_BYTES_MAX, " in an answer that is kept for its Idempotency-Key");
        }
        if (comparedBytes + answeredBytes > Limits.TXN_READ_BYTES_MAX) {
            return tooLarge(Limits.TXN_READ_BYTES_MAX, "");
        }
        if (answeredBytes > leftInEntryBytes) {
            return entryIsFull();
        }
        leftInEntryBytes -= answeredBytes;
        List<TxnResult> results = new ArrayList<>(steps.size());
        for (TxnOp step : steps) {
            results.add(
                    switch (step) {
                        case TxnOp.Get(String key) -> new TxnResult.Got(item(key));
                        case TxnOp.Put(KvCommand.Put put) -> {
                            KvResult.Written written = writes.write(put);
                            yield new TxnResult.Written(written.revision(), written.created());
                        }
                        case TxnOp.Delete(String key) -> new TxnResult.Deleted(writes.delete(key));
                    });
        }
        return new KvResult.TxnDone(holds, writes.revision(), List.copyOf(results));
    }

    private Optional<Item> item(String key) throws IOException {
        Optional<StoredKey> found = keys.get(Keys.bytes(key));
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(found.get().item(key, found.get().meta().expiresAtMs()));
    }

    /** Returns the length of a key's value, or -1 when there is no such key. */
    private int valueBytes(String key) throws IOException {
        Optional<StoredKey> found = keys.get(Keys.bytes(key));
        if (found.isEmpty()) {
            return -1;
        }
        int known = found.get().valueBytes();
        return known == StoredKey.UNKNOWN ? found.get().value().read().length : known;
    }

    private static KvResult tooLarge(int bytesMax, String where) {
        return new KvResult.Rejected(
                ErrorCode.VALUE_TOO_LARGE,
                "the values that this transaction reads have more than " + bytesMax + " bytes together" + where
                        + ", nothing was changed");
    }

    private static KvResult entryIsFull() {
        return new KvResult.Rejected(
                ErrorCode.TOO_MANY_REQUESTS,
                "transactions that run at the same time read more than " + Limits.ENTRY_READ_BYTES_MAX
                        + " bytes of this shard. Nothing was changed; retry");
    }

    private boolean holds(TxnCompare compare) throws IOException {
        return switch (compare) {
            case TxnCompare.Revision(String key, Precondition expected) ->
                Precondition.holds(
                        expected,
                        keys.get(Keys.bytes(key))
                                .map(found -> found.meta().revision())
                                .orElse(0L));
            case TxnCompare.Value(String key, byte[] expected) ->
                valueBytes(key) == expected.length
                        && item(key)
                                .filter(item -> Arrays.equals(item.value(), expected))
                                .isPresent();
        };
    }

    /** Maximum number of bytes that the compares read. A value of another length than the expected one is not read. */
    private long comparedBytes(List<TxnCompare> compares) throws IOException {
        long bytes = 0;
        for (TxnCompare compare : compares) {
            if (compare instanceof TxnCompare.Value(String key, byte[] expected)
                    && valueBytes(key) == expected.length) {
                bytes += expected.length;
            }
        }
        return bytes;
    }

    /** Number of bytes that the steps read, each after the changes of the previous ones. */
    private long answeredBytes(List<TxnOp> steps) throws IOException {
        Map<String, Integer> changed = new HashMap<>();
        boolean reads = false;
        for (TxnOp step : steps) {
            reads |= step instanceof TxnOp.Get;
        }
        long bytes = 0;
        for (TxnOp step : reads ? steps : List.<TxnOp>of()) {
            switch (step) {
                case TxnOp.Put(KvCommand.Put put) -> changed.put(put.key(), put.value().length);
                case TxnOp.Delete(String key) -> changed.put(key, 0);
                case TxnOp.Get(String key) -> {
                    Integer length = changed.get(key);
                    bytes += length != null ? length : Math.max(0, valueBytes(key));
                }
            }
        }
        return bytes;
    }
}
