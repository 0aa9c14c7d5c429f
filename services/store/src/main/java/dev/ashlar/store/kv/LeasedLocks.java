package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

import dev.ashlar.common.Limits;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.LockKeys;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;

/** Reads the locks that consist of {@link LockKeys} from a view of their keyspace. The reads scan keys, and block. */
public final class LeasedLocks {
    /** Names that a list examines. More than it shows, since a lock may have waiters and no holder. */
    private static final int NAMES_MAX = 4 * Limits.LOCKS_LISTED_MAX;

    private final Keyspace view;
    private final KeySource keys;
    private final long nowMs;

    /** @param nowMs the leader's time, which only affects the remaining times */
    public LeasedLocks(Keyspace view, int number, long nowMs) {
        this.view = view;
        this.keys = TableSource.ofKeyspace(view.rows(), number);
        this.nowMs = nowMs;
    }

    /** Lists the held locks. Scans the keys of leases, which are usually far fewer than the keys of a prefix. */
    KvResult.HeldLocks list(KvCommand.FindLocks question) throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        view.forEachLeasedKey((leased, lease) -> {
            byte[] key = leased.toByteArray();
            LockKeys.lockOfKey(key)
                    .or(() -> LockKeys.lockOfEntry(key, lease))
                    .filter(name -> name.startsWith(question.prefix()))
                    .ifPresent(names::add);
            if (names.size() > NAMES_MAX) {
                names.pollLast();
            }
        });
        List<HeldLock> held = new ArrayList<>();
        for (String name : names) {
            Optional<LockHolder> holder = holder(name);
            if (holder.isPresent() && held.size() == question.max()) {
                return new KvResult.HeldLocks(held, true);
            }
            holder.ifPresent(found -> held.add(new HeldLock(name, found)));
        }
        return new KvResult.HeldLocks(held, names.size() == NAMES_MAX);
    }

    private Optional<LockHolder> holder(String name) throws IOException {
        Optional<StoredKey> lock = keys.get(Keys.bytes(LockKeys.keyOf(name))).filter(key -> key.lease() != 0);
        Optional<String> owner = lock.isEmpty()
                ? Optional.empty()
                : LockKeys.ownerIn(lock.get().value().read());
        return owner.isPresent() ? Optional.of(holder(owner.get(), lock.get())) : etcdHolder(name);
    }

    /** The client of etcd's API that is first in the queue of a lock. A keyspace without leases needs no scan. */
    public Optional<LockHolder> etcdHolder(String name) throws IOException {
        if (view.leaseCount(1) == 0) {
            return Optional.empty();
        }
        StoredKey[] oldest = {null};
        keys.scan(NameRange.ofPrefix(name + "/"), false, key -> {
            if (LockKeys.lockOfEntry(key.name(), key.lease()).equals(Optional.of(name))
                    && (oldest[0] == null
                            || key.meta().createRevision() < oldest[0].meta().createRevision())) {
                oldest[0] = key;
            }
            return true;
        });
        StoredKey first = oldest[0];
        return first == null
                        || LockKeys.waiterIn(name, first.value().read(), first.lease())
                                .isPresent()
                ? Optional.empty()
                : Optional.of(holder(LockKeys.etcdOwner(first.lease()), first));
    }

    private LockHolder holder(String owner, StoredKey key) throws IOException {
        return new LockHolder(owner, key.meta().createRevision(), Math.max(0, keys.endMs(key) - nowMs));
    }
}
