package dev.ashlar.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Log;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * A key that exists for as long as this process does, such as the address of a service. The key is deleted only when
 * the registration is closed, and expires one TTL after the process has died. If it expires or is deleted earlier, the
 * registration writes it again.
 *
 * <pre>{@code
 * Registration registration = ashlar.register("members/" + podName, address, Duration.ofSeconds(10));
 * PrefixCache members = ashlar.cache("members/");
 * }</pre>
 *
 * <p>Each process needs a key of its own. The key has a TTL, which is renewed after each third of it, also at a full
 * quota. This class is thread-safe.
 *
 * @see AshlarClient#register
 * @since 0.6.0
 */
public final class Registration implements AutoCloseable {
    private final Sender sender;
    private final Supervisor supervisor;
    private final String key;
    private final Duration ttl;
    private final Semaphore updates = new Semaphore(0);
    private final AtomicLong failedRenewals = new AtomicLong();

    /** The latest value. Each update brings a new array. */
    private volatile byte[] value;

    /** The array that the cluster has acknowledged last; null while the key is missing. */
    private volatile byte[] written;

    /** {@link System#nanoTime} before the last request that has restarted the TTL; null while the key is missing. */
    private volatile Long renewedNanos;

    Registration(Sender sender, Supervisor supervisor, String key, String value, Duration ttl) {
        Paths.key(key);
        this.sender = sender;
        this.supervisor = supervisor;
        this.key = key;
        this.ttl = Locks.checked(ttl);
        this.value = checked(value);
    }

    private static byte[] checked(String value) {
        byte[] bytes = Utf8.bytes(value);
        if (bytes.length > Limits.VALUE_BYTES_MAX) {
            throw AshlarException.notSent(
                    ErrorCode.VALUE_TOO_LARGE, "a value has at most " + Limits.VALUE_BYTES_MAX + " bytes");
        }
        return bytes;
    }

    Supervisor.Task task() {
        return new Renewals();
    }

    /**
     * Goes on renewing after the TTL has ended by this process's clock, since the stores pause TTLs during an outage.
     */
    private final class Renewals implements Supervisor.Task {
        private final RegisteredKey stored = new RegisteredKey(sender, key, ttl);

        @Override
        public void run() throws InterruptedException {
            while (!supervisor.isClosed()) {
                if (written != null && nanosToRenewal() <= 0) {
                    renew();
                }
                byte[] latest = value;
                if (written != latest) {
                    write(latest);
                }
                supervisor.succeeded();
                if (updates.tryAcquire(nanosToRenewal(), TimeUnit.NANOSECONDS)) {
                    updates.drainPermits();
                }
            }
        }

        private long nanosToRenewal() {
            return renewedNanos + ttl.toNanos() / 3 - System.nanoTime();
        }

        private void renew() {
            long sentNanos = System.nanoTime();
            boolean inTime = false;
            try {
                if (stored.renew()) {
                    inTime = isRegistered();
                    renewedNanos = sentNanos;
                } else {
                    written = null;
                }
            } finally {
                if (!inTime && !supervisor.isClosed()) {
                    failedRenewals.incrementAndGet();
                }
            }
        }

        private void write(byte[] latest) {
            long sentNanos = System.nanoTime();
            try {
                stored.write(latest);
            } catch (AshlarException failed) {
                if (written == null) {
                    renewedNanos = null;
                }
                throw failed;
            }
            renewedNanos = sentNanos;
            written = latest;
        }

        /** The first renewal after an outage must arrive within the rest of the TTL. */
        @Override
        public Duration pauseMax() {
            return ttl.dividedBy(6);
        }

        @Override
        public void cleanUp() {
            try {
                stored.delete();
            } catch (AshlarException failed) {
                Log.get()
                        .log(
                                Level.DEBUG,
                                () -> "The key " + key + " was not deleted, and expires with its TTL",
                                failed);
            }
        }
    }

    /**
     * Replaces the value, and returns at once. The key is overwritten in the background, after an outage if necessary.
     * Of several updates in quick succession, only the last is certain to be written. If the cluster refuses the value,
     * the key keeps its previous one, and {@link #failure} tells why.
     *
     * @throws AshlarException if the value exceeds 1 MiB
     * @throws IllegalStateException if the registration is closed
     * @since 0.7.0
     */
    public void update(String value) {
        byte[] bytes = checked(value);
        if (supervisor.isClosed()) {
            throw new IllegalStateException("the registration of " + key + " is closed");
        }
        if (!Arrays.equals(this.value, bytes)) {
            this.value = bytes;
            updates.release();
        }
    }

    /** Returns whether the key was written or renewed less than one TTL ago. This method sends no request. */
    public boolean isRegistered() {
        Long sinceNanos = renewedNanos;
        return sinceNanos != null && System.nanoTime() - sinceNanos < ttl.toNanos() && !supervisor.isClosed();
    }

    /**
     * Returns the error that has ended the registration, or keeps it or an update from being written; empty if there is
     * none.
     */
    public Optional<RuntimeException> failure() {
        if (isRegistered()) {
            return written == value ? Optional.empty() : supervisor.failure();
        }
        boolean hasExpired = renewedNanos != null && !isRegistered() && !supervisor.isClosed();
        return supervisor
                .failure()
                .or(() -> hasExpired
                        ? Optional.of(Hold.expiry("key " + key, "TTL of " + ttl.toMillis() + " ms", null))
                        : Optional.empty());
    }

    /**
     * Returns how many renewals have failed, come too late, or found the key changed. A renewal counts once with all
     * its retries. This method sends no request.
     *
     * @since 0.7.0
     */
    public long failedRenewals() {
        return failedRenewals.get();
    }

    /** Deletes the key, also on an interrupted thread. If no store responds within a few seconds, the key expires. */
    @Override
    public void close() {
        supervisor.close();
    }
}
