package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.history.History;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.ExpiryFront;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.LockKeys;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * Locks of one shard, with their owners and expiry times.
 *
 * <ol>
 *   <li>A lock is held until its owner releases it or it expires by the shard's time, which only log entries advance.
 *       So every replica agrees on who held the lock when (S3), and a new leader cannot free it early, whatever its
 *       clock says.
 *   <li>Acquiring a lock takes a revision, which is the fencing token: later holders have larger tokens. Renewing takes
 *       no revision and keeps the token. Releasing and expiring take one revision each.
 *   <li>A fencing token is valid only while the lock is held under that very token. When the lock was released, has
 *       expired or belongs to another owner, the write is refused.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class LockTable {
    /** Lock that is held. */
    record Held(long token, long expiresAtMs, String owner) {
        static Held read(byte[] row) throws IOException {
            ByteReader in = new ByteReader(row, 0, row.length);
            Held held = new Held(in.varint(), in.varint(), in.text(Integer.MAX_VALUE));
            return Rows.good(in, held);
        }

        /**
         * Returns the holder; empty when the lock has expired by the shard's time. The leader's clock ({@code nowMs})
         * may be ahead of that time, but only shortens the reported remaining time.
         */
        Optional<LockHolder> holder(long shardTimeMs, long nowMs) {
            return expiresAtMs <= shardTimeMs
                    ? Optional.empty()
                    : Optional.of(
                            new LockHolder(owner, token, Math.max(0, expiresAtMs - Math.max(shardTimeMs, nowMs))));
        }

        byte[] toRow() {
            ByteWriter out = new ByteWriter(24 + owner.length());
            out.varint(token);
            out.varint(expiresAtMs);
            out.text(owner);
            return out.toBytes();
        }
    }

    private final IdempotencyWindow.Table table;
    private final History history;
    private final ExpiryFront expiries;

    LockTable(IdempotencyWindow.Table table, History history, ExpiryFront expiries) {
        this.table = table;
        this.history = history;
        this.expiries = expiries;
    }

    KvResult lock(KvCommand.Lock lock, ShardCounters counters) throws IOException {
        Optional<Held> before = held(lock.name());
        boolean mine = before.isPresent() && before.get().owner().equals(lock.owner());
        boolean live = before.isPresent() && before.get().expiresAtMs() > counters.timeMs;
        if (live && !mine) {
            Held other = before.get();
            return new KvResult.LockRefused(other.owner(), other.token(), other.expiresAtMs() - counters.timeMs);
        }
        before.ifPresent(old -> forget(lock.name(), old));
        boolean prolonged = live;
        long token = prolonged ? before.get().token() : ++counters.revision;
        Held after = new Held(token, counters.timeMs + lock.ttlMs(), lock.owner());
        byte[] row = Rows.key(Rows.LOCK, lock.name());
        if (!prolonged) {
            history.add(HistoryEvent.Kind.LOCKED, token, Keys.bytes(lock.name()));
        }
        table.put(row, after.toRow());
        table.put(Rows.lockExpiry(after.expiresAtMs(), lock.name()), Rows.number(token));
        expiries.add(after.expiresAtMs());
        return new KvResult.LockHeld(token, !prolonged);
    }

    KvResult unlock(KvCommand.Unlock unlock, ShardCounters counters) throws IOException {
        Optional<Held> before = held(unlock.name());
        if (before.isEmpty() || before.get().expiresAtMs() <= counters.timeMs) {
            return new KvResult.NotFound();
        }
        Held held = before.get();
        if (!held.owner().equals(unlock.owner())) {
            return new KvResult.LockRefused(held.owner(), held.token(), held.expiresAtMs() - counters.timeMs);
        }
        return free(unlock.name(), held, counters);
    }

    KvResult expire(KvCommand.ExpireLock expire, ShardCounters counters) throws IOException {
        Optional<Held> before = held(expire.name());
        if (before.isEmpty()) {
            return new KvResult.NotFound();
        }
        Held held = before.get();
        if (held.token() != expire.token() || held.expiresAtMs() > counters.timeMs) {
            return new KvResult.PreconditionFailed(held.token(), true);
        }
        return free(expire.name(), held, counters);
    }

    /** Returns the refusal of a write, or nothing when the lock is held under the write's token. */
    Optional<KvResult> refusal(FencingToken fence, long timeMs) throws IOException {
        Optional<Held> held = held(fence.lock());
        boolean free = held.isEmpty() || held.get().expiresAtMs() <= timeMs;
        if (!free && held.get().token() == fence.token()) {
            return Optional.empty();
        }
        return rejected(fence.refusal(free ? 0 : held.get().token()));
    }

    /**
     * As {@link #refusal(FencingToken, long)}, for a lock in a keyspace. The lease's expiry is not checked: a late
     * keep-alive can revive an expired lease that is not revoked yet, and a token that was refused once must stay
     * refused.
     */
    static Optional<KvResult> refusal(FencingToken fence, KeySource keys) throws IOException {
        Optional<StoredKey> lock =
                keys.get(Keys.bytes(LockKeys.keyOf(fence.lock()))).filter(key -> key.lease() != 0);
        long token = lock.map(key -> key.meta().createRevision()).orElse(0L);
        return lock.isPresent() && fence.isOf(token, lock.get().lease())
                ? Optional.empty()
                : rejected(fence.refusal(token));
    }

    private static Optional<KvResult> rejected(ApiException refusal) {
        return Optional.of(new KvResult.Rejected(refusal.code(), refusal.getMessage()));
    }

    /**
     * Refuses a command of etcd's API that can add an entry to the queue of a lock that this table holds.
     * {@code LockGuard} does the reverse: it refuses a lock of this table while a client of etcd's API holds the name.
     *
     * @param keys the keys of the key table, which the command is for
     */
    void checkEntries(KeyspaceCommand command, KeySource keys, long timeMs) throws IOException {
        checkEntry(command.getPut(), keys, timeMs);
        checkEntries(command.getTxn(), keys, timeMs);
    }

    private void checkEntries(TxnRequest txn, KeySource keys, long timeMs) throws IOException {
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp step : branch) {
                if (step.hasRequestTxn()) {
                    checkEntries(step.getRequestTxn(), keys, timeMs);
                } else {
                    checkEntry(step.getRequestPut(), keys, timeMs);
                }
            }
        }
    }

    private void checkEntry(PutRequest put, KeySource keys, long timeMs) throws IOException {
        if (put.getLease() == 0) {
            return;
        }
        byte[] key = put.getKey().toByteArray();
        Optional<String> name = LockKeys.lockOfEntry(key, put.getLease());
        if (name.isPresent()
                && held(name.get()).filter(lock -> lock.expiresAtMs() > timeMs).isPresent()
                && keys.get(key)
                        .filter(entry -> entry.lease() == put.getLease())
                        .isEmpty()) {
            throw EtcdError.LOCK_HELD.exception();
        }
    }

    private Optional<Held> held(String name) throws IOException {
        Optional<byte[]> row = table.read(Rows.key(Rows.LOCK, name));
        return row.isEmpty() ? Optional.empty() : Optional.of(Held.read(row.get()));
    }

    private KvResult free(String name, Held held, ShardCounters counters) {
        forget(name, held);
        history.add(HistoryEvent.Kind.UNLOCKED, ++counters.revision, Keys.bytes(name));
        return new KvResult.Deleted(counters.revision);
    }

    private void forget(String name, Held held) {
        table.delete(Rows.key(Rows.LOCK, name));
        table.delete(Rows.lockExpiry(held.expiresAtMs(), name));
    }

    /** Returns the name of the lock in the key of a {@link Rows#LOCK_EXPIRY} row. */
    static String nameOf(byte[] expiryRow) {
        int offset = 1 + Long.BYTES;
        return new String(expiryRow, offset, expiryRow.length - offset, StandardCharsets.UTF_8);
    }
}
