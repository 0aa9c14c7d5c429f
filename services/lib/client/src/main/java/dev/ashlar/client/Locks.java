package dev.ashlar.client;

import java.time.Duration;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * The locks of a client: {@link KeyLocks} in a keyspace that has leases, and otherwise {@link StoreLocks}. Thread-safe.
 */
final class Locks {
    /** Upper bound to which a longer wait is reduced, since its nanoseconds would overflow. */
    static final Duration FOREVER = Duration.ofDays(100 * 365);

    private final Leases leases;
    private final StoreLocks ofStores;
    private final KeyLocks ofKeys;
    private final boolean hasKeyspace;

    Locks(Sender sender, Leases leases) {
        this.leases = leases;
        this.ofStores = new StoreLocks(sender);
        this.ofKeys = new KeyLocks(sender, leases);
        this.hasKeyspace = sender.connection().keyspace().isPresent();
    }

    /** @param isShared whether other acquisitions may use the same owner */
    Optional<HeldLock> acquire(String name, String owner, boolean isShared, Duration ttl, Duration wait) {
        Duration limit = wait.isNegative() ? Duration.ZERO : wait.compareTo(FOREVER) > 0 ? FOREVER : wait;
        if (!leases.areServedNow()) {
            return ofStores.acquire(name, owner, isShared, ttl, limit);
        }
        check(name, owner, ttl);
        return ofKeys.acquire(name, owner, ttl, limit);
    }

    Optional<LockHolder> holder(String name) {
        return leases.areServedNow() ? ofKeys.holder(name) : ofStores.holder(name);
    }

    /** Refuses what {@code /v1/locks} would refuse, without a request. */
    void check(String name, String owner, Duration ttl) {
        Paths.lock(name);
        if (hasKeyspace) {
            Paths.key(KeyLocks.keyOf(name));
        }
        if (owner.isEmpty() || Utf8.bytes(owner).length > Limits.LOCK_OWNER_BYTES_MAX) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT,
                    "the owner of a lock has 1 to " + Limits.LOCK_OWNER_BYTES_MAX + " bytes of UTF-8");
        }
        checked(ttl);
    }

    /** Returns the TTL of a recipe, or throws. */
    static Duration checked(Duration ttl) {
        if (ttl.compareTo(Duration.ofMillis(Limits.TTL_MS_MIN)) < 0
                || ttl.compareTo(Duration.ofMillis(Limits.LOCK_TTL_MS_MAX)) > 0) {
            throw AshlarException.notSent(ErrorCode.INVALID_ARGUMENT, "the TTL must be 1 s to 1 hour, not " + ttl);
        }
        return ttl;
    }
}
