package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;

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
    /**
     * Maximum number of lock names that a list examines. It exceeds the number that a list returns, since a lock may
     * have waiters and no holder.
     */
    private static final int NAMES_MAX = 4 * Limits.LOCKS_LISTED_MAX;

    /** Maximum number of keys below {@code NAME/} that the search for a lock's queue scans. */
    private static final int KEYS_BELOW_MAX = 1_000;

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

    /**
     * Returns the first client in a lock's queue, if that client uses etcd's API. A keyspace without leases needs no
     * scan.
     */
    public Optional<LockHolder> etcdHolder(String name) throws IOException {
        if (view.leaseCount(1) == 0) {
            return Optional.empty();
        }
        StoredKey first = entries(name).stream()
                .min(Comparator.comparingLong(key -> key.meta().createRevision()))
                .orElse(null);
        return first == null
                        || LockKeys.waiterIn(name, first.value().read(), first.lease())
                                .isPresent()
                ? Optional.empty()
                : Optional.of(holder(LockKeys.etcdOwner(first.lease()), first));
    }

    /**
     * Returns the entries of a lock's queue. If too many keys lie below {@code NAME/}, searches all leased keys
     * instead.
     */
    private List<StoredKey> entries(String name) throws IOException {
        List<byte[]> names = new ArrayList<>();
        ObjLongConsumer<byte[]> keepEntry = (key, lease) -> {
            if (LockKeys.lockOfEntry(key, lease).equals(Optional.of(name))) {
                names.add(key);
            }
        };
        int[] scanned = {0};
        keys.scan(NameRange.ofPrefix(name + "/"), false, key -> {
            keepEntry.accept(key.name(), key.lease());
            return ++scanned[0] < KEYS_BELOW_MAX;
        });
        if (scanned[0] == KEYS_BELOW_MAX) {
            names.clear();
            view.forEachLeasedKey((key, lease) -> keepEntry.accept(key.toByteArray(), lease));
        }
        List<StoredKey> entries = new ArrayList<>();
        for (byte[] entry : names) {
            keys.get(entry).ifPresent(entries::add);
        }
        return entries;
    }

    private LockHolder holder(String owner, StoredKey key) throws IOException {
        return new LockHolder(owner, key.meta().createRevision(), Math.max(0, keys.endMs(key) - nowMs));
    }
}
