package dev.ashlar.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;

/**
 * The requests for the key of a {@link Registration}. Only {@link #delete} removes the key, whatever fails. Not
 * thread-safe.
 */
sealed interface RegisteredKey {
    /** Writes the key, and restarts its TTL. */
    void write(byte[] value);

    /**
     * Restarts the TTL of a key that was written. Returns false if the key is missing, or another write has changed it.
     */
    boolean renew();

    /** Deletes the key by {@link Sender#cleanUp}, unless another process has taken it over. */
    void delete();

    private static long revisionOf(Answer put) {
        return JsonValue.of(AshlarClient.succeeded(put)).path("revision").asLong();
    }

    /**
     * A key of {@code /v1/kv} with a TTL. A renewal is a put on the condition of the last revision, so a delayed one
     * undoes neither an update nor the deletion. A put that is applied twice does no harm, so it has no idempotency
     * key.
     */
    final class Expiring implements RegisteredKey {
        private static final int PRECONDITION_FAILED = 412;

        private final Sender sender;
        private final String key;
        private final Duration ttl;
        private byte[] acknowledged;
        private long revision;

        /** The value of the last write, unless that write was acknowledged. */
        private byte[] inDoubt;

        Expiring(Sender sender, String key, Duration ttl) {
            this.sender = sender;
            this.key = key;
            this.ttl = ttl;
        }

        @Override
        public void write(byte[] value) {
            inDoubt = value;
            revision = revisionOf(put(value, Map.of("Content-Type", AshlarClient.TEXT)));
            acknowledged = value;
            inDoubt = null;
        }

        @Override
        public boolean renew() {
            Answer response =
                    put(acknowledged, Map.of("Content-Type", AshlarClient.TEXT, "If-Match", "\"" + revision + "\""));
            if (response.status() == PRECONDITION_FAILED) {
                return false;
            }
            revision = revisionOf(response);
            return true;
        }

        private Answer put(byte[] value, Map<String, String> headers) {
            Call put = new Call("PUT", Paths.key(key) + "?ttl=" + ttl.toMillis() + "ms", headers, Optional.of(value));
            return sender.send(put, key, Hold.attemptLimit(ttl));
        }

        @Override
        public void delete() {
            deleteIf(acknowledged);
            deleteIf(inDoubt);
        }

        private void deleteIf(byte[] value) {
            if (value != null) {
                AshlarClient.succeeded(
                        sender.cleanUp(new Txn().ifValue(key, value).delete(key).call(Map.of()), key));
            }
        }
    }

    /** A key of a keyspace with a lease of its own, which is replaced only when it has ended. */
    final class Leased implements RegisteredKey {
        private final Sender sender;
        private final Leases leases;
        private final String key;
        private final Duration ttl;
        private HeldLease lease;

        /** The revision of the last write; 0 while the key is missing. */
        private long revision;

        Leased(Sender sender, Leases leases, String key, Duration ttl) {
            this.sender = sender;
            this.leases = leases;
            this.key = key;
            this.ttl = ttl;
        }

        @Override
        public void write(byte[] value) {
            if (lease == null || !lease.renew()) {
                revision = 0;
                lease = leases.grant(ttl);
            }
            Call put = new Call("PUT", Paths.key(key) + "?lease=" + lease.id(), Map.of(), Optional.of(value));
            // The retries of an update, as at the keyspace's rate limit, must leave time for the next renewal.
            revision = revisionOf(revision == 0 ? sender.send(put, key) : sender.sendWithin(put, key, third()));
        }

        @Override
        public boolean renew() {
            if (lease.renew() && leases.mayBeAttached(lease.id(), key, revision, third())) {
                return true;
            }
            revision = 0;
            return false;
        }

        private Duration third() {
            return lease.ttl().dividedBy(3);
        }

        @Override
        public void delete() {
            if (lease != null) {
                lease.revoke();
            }
        }
    }
}
