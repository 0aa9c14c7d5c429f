package dev.ashlar.client;

import java.time.Duration;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;

/**
 * A lease that this process has granted or renewed. Its {@linkplain WriteOptions#lease(String) keys} are deleted when it expires
 * or is revoked. A pause of this process can outlast it, so a leader fences its writes by a {@link Txn} that compares the revision
 * of its key. Thread-safe.
 */
public final class HeldLease implements AutoCloseable {
    private final Leases leases;
    private final String id;
    private final Duration ttl;
    private final Renewal renewal;

    HeldLease(Leases leases, String id, Duration ttl, long sentNanos) {
        this.leases = leases;
        this.id = id;
        this.ttl = ttl;
        this.renewal = new Renewal(
                "lease-" + id, ttl, sentNanos, limit -> leases.renew(id, limit).isPresent());
    }

    /** The ID in hexadecimal, as etcdctl shows it. */
    public String id() {
        return id;
    }

    /** The granted time to live, which may be longer than the requested one. */
    public Duration ttl() {
        return ttl;
    }

    /** The time before which the lease does not expire; zero or less when it may have. */
    public Duration left() {
        return renewal.left();
    }

    /** Restarts the time to live. False when the lease has ended. */
    public boolean renew() {
        return renewal.renew();
    }

    /**
     * Renews the lease in the background until it is revoked.
     *
     * @param lost runs once, on another thread, when the lease has ended or may have
     */
    public HeldLease keep(Runnable lost) {
        renewal.keep(lost);
        return this;
    }

    /** Reads a key; empty unless it is attached to this lease. This tells who has won an election after an unknown outcome. */
    public Optional<Entry> get(String key) {
        return leases.attached(id, key);
    }

    /** See {@link Leases#revoke}. */
    public boolean revoke() {
        renewal.stop();
        return leases.revoke(id);
    }

    /** Revokes the lease. If that fails, the lease expires. */
    @Override
    public void close() {
        try {
            revoke();
        } catch (AshlarException leftToExpire) {
            // The renewals have stopped.
        }
    }
}
