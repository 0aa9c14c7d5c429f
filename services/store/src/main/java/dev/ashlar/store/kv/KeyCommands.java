package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * Executor of the commands of {@code /v1/kv} that change keys, in any data format.
 *
 * <ol>
 *   <li>A precondition is checked before anything is changed.
 *   <li>A mutation takes the next revision. A command that changes nothing takes none.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class KeyCommands implements TxnRun.Writes {
    private final KeyStore store;
    private final ChangeLog log;

    KeyCommands(KeyStore store, ChangeLog log) {
        this.store = store;
        this.log = log;
    }

    /** Returns a refusal if the command changes keys and the {@link KeyStore} does not accept that change now. */
    Optional<KvResult> refusal(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put -> store.refusal(bytes(put));
            case KvCommand.Txn txn ->
                txn.readsOnly()
                        ? Optional.empty()
                        : store.refusal(Math.max(putBytes(txn.then()), putBytes(txn.otherwise())));
            case KvCommand.Delete _, KvCommand.Expire _, KvCommand.DeleteRange _, KvCommand.DeleteKeys _ ->
                store.refusal(0);
            default -> Optional.empty();
        };
    }

    private static long putBytes(List<TxnOp> steps) {
        long bytes = 0;
        for (TxnOp step : steps) {
            bytes += step instanceof TxnOp.Put(KvCommand.Put put) ? bytes(put) : 0;
        }
        return bytes;
    }

    private static long bytes(KvCommand.Put put) {
        return (long) put.key().length() + put.value().length;
    }

    KvResult put(KvCommand.Put put) throws IOException {
        byte[] name = Keys.bytes(put.key());
        ItemMeta before = meta(name);
        if (!Precondition.holds(put.precondition(), before.revision())) {
            return new KvResult.PreconditionFailed(before.revision(), before.exists());
        }
        return write(put, name, before);
    }

    @Override
    public KvResult.Written write(KvCommand.Put put) throws IOException {
        byte[] name = Keys.bytes(put.key());
        return write(put, name, meta(name));
    }

    private KvResult.Written write(KvCommand.Put put, byte[] name, ItemMeta before) throws IOException {
        long expiresAtMs = put.ttlMs() == 0 ? 0 : log.timeMs() + put.ttlMs();
        return new KvResult.Written(store.put(name, put.value(), put.contentType(), expiresAtMs), !before.exists());
    }

    KvResult renew(KvCommand.Renew renew) throws IOException {
        byte[] name = Keys.bytes(renew.key());
        ItemMeta before = meta(name);
        if (!Precondition.holds(renew.precondition(), before.revision())) {
            return new KvResult.PreconditionFailed(before.revision(), before.exists());
        }
        if (before.expiresAtMs() == 0) {
            return new KvResult.Rejected(
                    ErrorCode.REVISION_MISMATCH,
                    (before.exists() ? "the key has no ttl" : "there is no such key")
                            + ". Nothing was changed; put the key with a ttl");
        }
        store.renew(name, before, log.timeMs() + renew.ttlMs());
        return new KvResult.Written(before.revision(), false);
    }

    KvResult delete(KvCommand.Delete delete) throws IOException {
        byte[] name = Keys.bytes(delete.key());
        ItemMeta before = meta(name);
        if (!Precondition.holds(delete.precondition(), before.revision())) {
            return new KvResult.PreconditionFailed(before.revision(), before.exists());
        }
        return before.exists() ? remove(name) : new KvResult.NotFound();
    }

    @Override
    public long delete(String key) throws IOException {
        byte[] name = Keys.bytes(key);
        return meta(name).exists() ? remove(name).revision() : 0;
    }

    KvResult expire(KvCommand.Expire expire) throws IOException {
        byte[] name = Keys.bytes(expire.key());
        ItemMeta before = meta(name);
        if (!before.exists()) {
            return new KvResult.NotFound();
        }
        boolean due = before.expiresAtMs() != 0 && before.expiresAtMs() <= log.timeMs();
        if (before.revision() != expire.revision() || !due) {
            return new KvResult.PreconditionFailed(before.revision(), true);
        }
        return remove(name);
    }

    /**
     * Finds and deletes keys in one step, for requests with an idempotency key and for leaders of earlier versions. The
     * search may iterate over any number of RocksDB tombstones. So leaders trim the empty ends of the range first
     * ({@code NarrowRange}), and for requests without an idempotency key they propose {@link KvCommand.DeleteKeys}
     * instead.
     */
    KvResult deleteRange(KvCommand.DeleteRange range) throws IOException {
        long boundary = range.boundary() == 0 ? store.revision() : range.boundary();
        RangeMatches found = RangeMatches.find(store.keys(), range);
        return new KvResult.RangeDeleted(store.delete(found.matches()), boundary, found.lastKey());
    }

    KvResult deleteKeys(KvCommand.DeleteKeys command) throws IOException {
        return new KvResult.RangeDeleted(store.delete(command.keys()), 0, "");
    }

    private KvResult.Deleted remove(byte[] name) throws IOException {
        store.delete(name);
        return new KvResult.Deleted(store.revision());
    }

    private ItemMeta meta(byte[] name) throws IOException {
        return store.keys().get(name).map(StoredKey::meta).orElse(ItemMeta.ABSENT);
    }

    @Override
    public long revision() {
        return store.revision();
    }
}
