package dev.ashlar.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * A key that exists for as long as this process does, such as the address of a service. The key is deleted when the registration
 * is closed, and expires one TTL after the process has died. If it expires or is deleted earlier, the registration writes it again.
 *
 * <pre>{@code
 * Registration registration = ashlar.register("members/" + podName, address, Duration.ofSeconds(10));
 * PrefixCache members = ashlar.cache("members/");
 * }</pre>
 *
 * <p>Each process needs a key of its own. In a keyspace the key has a lease. In {@code /v1/kv} it has a TTL, and is written again
 * after each third of it. This class is thread-safe.
 *
 * @see AshlarClient#register
 * @since 0.6.0
 */
public final class Registration implements AutoCloseable {
    private final Sender sender;
    private final Leases leases;
    private final Supervisor supervisor;
    private final String key;
    private final String path;
    private final byte[] value;
    private final Duration ttl;
    private volatile Hold hold;

    Registration(Sender sender, Leases leases, Supervisor supervisor, String key, String value, Duration ttl) {
        this.sender = sender;
        this.leases = leases;
        this.supervisor = supervisor;
        this.key = key;
        this.path = Paths.key(key);
        this.value = Utf8.bytes(value);
        this.ttl = Locks.checked(ttl);
        if (this.value.length > Limits.VALUE_BYTES_MAX) {
            throw AshlarException.notSent(
                    ErrorCode.VALUE_TOO_LARGE, "a value has at most " + Limits.VALUE_BYTES_MAX + " bytes");
        }
    }

    void register() {
        Hold written = leases.areServedNow() ? leases.hold(key, value, ttl, WriteOptions.NONE) : writeWithTtl();
        supervisor.hold(written, () -> hold = written, () -> hold = null);
    }

    private Hold writeWithTtl() {
        ExpiringKey written = new ExpiringKey();
        try {
            written.sendRenewal(Hold.attemptLimit(ttl));
        } catch (AshlarException failed) {
            if (supervisor.isClosed()) {
                written.close();
            }
            throw failed;
        }
        return written;
    }

    /** A key of {@code /v1/kv} with a TTL. A put that is applied twice does no harm, so it has no idempotency key. */
    private final class ExpiringKey extends Hold {
        ExpiringKey() {
            super("key " + key, Registration.this.ttl, System.nanoTime());
        }

        @Override
        boolean sendRenewal(Duration attemptLimit) {
            Call put = new Call(
                    "PUT",
                    path + "?ttl=" + ttl().toMillis() + "ms",
                    Map.of("Content-Type", AshlarClient.TEXT),
                    Optional.of(value));
            AshlarClient.succeeded(sender.send(put, key, attemptLimit));
            return true;
        }

        /** Leaves the key if another process has taken it over. */
        @Override
        boolean sendRelease() {
            Call deletion = new Txn().ifValue(key, value).delete(key).call(Map.of());
            Answer response = AshlarClient.succeeded(sender.cleanUp(deletion, key));
            return Txn.result(response).succeeded();
        }
    }

    /** Returns whether the key was written or renewed less than one TTL ago. This method sends no request. */
    public boolean isRegistered() {
        Hold current = hold;
        return current != null && current.isValid();
    }

    /** Returns the error that has ended the registration or keeps it from beginning, or empty if there is none. */
    public Optional<RuntimeException> failure() {
        return supervisor.failure();
    }

    /** Deletes the key, also on an interrupted thread. If no store responds within a few seconds, the key expires. */
    @Override
    public void close() {
        supervisor.close();
    }
}
