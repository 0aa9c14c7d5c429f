package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

import org.rocksdb.RocksIterator;

import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.ExpiryFront;
import dev.ashlar.store.kv.row.Rows;

/**
 * Search for keys and locks that expire, in the expiry indexes, whose rows are sorted by time. It has no clock: the
 * time is an argument. Each search begins where no earlier row can be ({@link ExpiryFront}). Searches run on any thread
 * except the engine's.
 */
final class Expiries {
    /** Access to a range of rows. */
    interface Database {
        <T> T walk(byte[] low, byte[] high, Visit<T> visit) throws IOException;
    }

    /** Function that reads rows. */
    interface Visit<T> {
        T visit(RocksIterator iterator) throws IOException;
    }

    private record Kind(byte row, ExpiryFront front) {
        byte[] low(long fromMs) {
            return Rows.expiryFrom(row, fromMs);
        }

        byte[] high() {
            return new byte[] {(byte) (row + 1)};
        }
    }

    private final Database database;
    private final Kind keys = new Kind(Rows.EXPIRY, new ExpiryFront());
    private final Kind locks = new Kind(Rows.LOCK_EXPIRY, new ExpiryFront());
    private final List<Kind> kinds = List.of(keys, locks);
    private final ReentrantLock searching = new ReentrantLock();

    Expiries(Database database) {
        this.database = database;
    }

    ExpiryFront keys() {
        return keys.front();
    }

    ExpiryFront locks() {
        return locks.front();
    }

    /** Must be called when all rows were replaced. */
    void reset() {
        kinds.forEach(kind -> kind.front().reset());
    }

    /** Must be called when the turn was written. */
    void written() {
        kinds.forEach(kind -> kind.front().written());
    }

    /**
     * Returns at most {@code max} expiry commands that are due at {@code nowMs}, for the leader to propose: the
     * earliest of each kind first.
     */
    List<KvCommand> due(long nowMs, int max) throws IOException {
        List<KvCommand> due = new ArrayList<>();
        for (Kind kind : kinds) {
            search(kind, iterator -> {
                while (due.size() < max && iterator.isValid() && Rows.expiresAtMs(iterator.key()) <= nowMs) {
                    due.add(expiry(kind, iterator.key(), Rows.number(iterator.value())));
                    iterator.next();
                }
                return due;
            });
        }
        return due;
    }

    private static KvCommand expiry(Kind kind, byte[] row, long number) {
        return kind.row() == Rows.EXPIRY
                ? new KvCommand.Expire(Rows.expiryKey(row), number)
                : new KvCommand.ExpireLock(LockTable.nameOf(row), number);
    }

    /** Returns the time of the next expiry, in milliseconds since 1970; {@link Long#MAX_VALUE} when nothing expires. */
    long nextMs() throws IOException {
        long next = Long.MAX_VALUE;
        for (Kind kind : kinds) {
            next = Math.min(next, search(kind, Expiries::timeOf));
        }
        return next;
    }

    private static long timeOf(RocksIterator iterator) {
        return iterator.isValid() ? Rows.expiresAtMs(iterator.key()) : Long.MAX_VALUE;
    }

    /** Calls {@code visit} with an iterator at the earliest row of an expiry index. */
    private <T> T search(Kind kind, Visit<T> visit) throws IOException {
        searching.lock();
        try {
            byte[] low = kind.low(kind.front().begin());
            return database.walk(low, kind.high(), iterator -> {
                iterator.seek(low);
                kind.front().found(timeOf(iterator));
                return visit.visit(iterator);
            });
        } finally {
            searching.unlock();
        }
    }
}
