package dev.ashlar.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.error.ErrorCode;

/**
 * The leases of a client's keyspace. Each method throws as those of {@link AshlarClient} do, and
 * {@code invalid_argument} for the keys of {@code /v1/kv}, which have no leases. This class is thread-safe.
 */
public final class Leases {
    /** The header that names the lease of a key, or of the lock that fences a request. */
    static final String HEADER = "Ashlar-Lease";

    private static final String PATH = "/v1/leases";

    /** A keyspace is in one shard, so any key leads to its leader. */
    private static final String ANY_KEY = "lease";

    private final Sender sender;

    Leases(Sender sender) {
        this.sender = sender;
    }

    /**
     * Grants a lease. A retry may leave another lease without keys, which expires.
     *
     * @param ttl the time to live, from 1 s to 365 days
     */
    public HeldLease grant(Duration ttl) {
        return held(granted(ttl));
    }

    /**
     * Renews a lease that any process has granted.
     *
     * @return the lease, or empty if it has ended
     */
    public Optional<HeldLease> renew(String id) {
        return renewed(id).map(this::held);
    }

    /** A lease whose TTL began no earlier than {@code sentNanos}. */
    private record Started(String id, Duration ttl, long sentNanos) {
        Started(LeaseState state, long sentNanos) {
            this(state.id(), state.ttl(), sentNanos);
        }
    }

    private Started granted(Duration ttl) {
        byte[] body = Utf8.bytes(JsonValue.line(Map.of("ttl", ttl.toMillis() + "ms")));
        long sentNanos = System.nanoTime();
        Answer response =
                sender.send(new Call("POST", PATH, Sender.JSON, Optional.of(body)), ANY_KEY, Hold.attemptLimit(ttl));
        return new Started(state(AshlarClient.succeeded(response)), sentNanos);
    }

    private Optional<Started> renewed(String id) {
        long sentNanos = System.nanoTime();
        // The TTL is not known yet, and may be short.
        return renew(id, Hold.attemptLimit(Duration.ZERO)).map(response -> new Started(state(response), sentNanos));
    }

    private final class Lease extends Hold {
        private final String id;

        Lease(Started lease) {
            super("lease " + lease.id(), lease.ttl(), lease.sentNanos());
            this.id = lease.id();
        }

        @Override
        boolean sendRenewal(Duration attemptLimit) {
            return Leases.this.renew(id, attemptLimit).isPresent();
        }

        @Override
        boolean sendRelease() {
            return revoke(id);
        }
    }

    private Optional<Answer> renew(String id, Duration attemptLimit) {
        return found(
                sender.send(new Call("POST", path(id) + "/renew", Map.of(), Optional.empty()), ANY_KEY, attemptLimit));
    }

    /**
     * Reads a lease.
     *
     * @return its state, or empty if it has ended
     */
    public Optional<LeaseState> get(String id, boolean withKeys) {
        return found(sender.send(Call.get(path(id) + (withKeys ? "?keys=true" : "")), ANY_KEY))
                .map(Leases::state);
    }

    /**
     * Ends a lease and deletes its keys. On an interrupted thread this method tries for up to 5 s, and leaves the
     * thread interrupted.
     *
     * @return false if the lease had certainly ended before this call
     */
    public boolean revoke(String id) {
        Answer response = sender.cleanUp(new Call("DELETE", path(id), Map.of(), Optional.empty()), ANY_KEY);
        return found(response).isPresent() || response.perhapsDone();
    }

    /** See {@link WriteOptions#lease(String)}. */
    Written put(String key, byte[] value, WriteOptions options) {
        String id = options.lease().orElseThrow();
        Call call = new Call("PUT", Paths.key(key) + "?lease=" + id, options.leasedHeaders(), Optional.of(value));
        try {
            Answer response = AshlarClient.succeeded(sender.send(call, key));
            return new Written(key, JsonValue.of(response).path("revision").asLong(), response.status() == 201, 0);
        } catch (UnknownOutcomeException unknown) {
            Optional<Entry> stored = Optional.empty();
            try {
                stored = attached(id, key);
            } catch (AshlarException unread) {
                unknown.addSuppressed(unread);
            }
            return stored.filter(entry -> Arrays.equals(entry.value(), value) && !options.replaces(entry.revision()))
                    .map(entry -> new Written(key, entry.revision(), options.isCreateOnly(), 0))
                    .orElseThrow(() -> unknown);
        }
    }

    Optional<Entry> attached(String id, String key) {
        Answer response = sender.send(Call.get(Paths.key(key)), key);
        return Problem.isNotFound(response)
                        || !AshlarClient.succeeded(response).header(HEADER).equals(id)
                ? Optional.empty()
                : Optional.of(AshlarClient.entry(key, response));
    }

    /** An ID with all 16 digits, as the stores write it. */
    static String canonical(String id) {
        if (!id.matches("[0-9a-fA-F]{1,16}")) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT, "the ID of a lease has 1 to 16 hexadecimal digits");
        }
        return HexFormat.of().toHexDigits(HexFormat.fromHexDigitsToLong(id));
    }

    private static String path(String id) {
        return PATH + "/" + canonical(id);
    }

    private HeldLease held(Started started) {
        Lease lease = new Lease(started);
        lease.renewIfLate();
        return new HeldLease(this, started.id(), lease);
    }

    private static LeaseState state(Answer response) {
        JsonValue lease = JsonValue.of(response);
        if (lease.path("ttl_ms").asLong() < 1) {
            throw new AshlarException("not_understood", response.status(), "a lease without a TTL.");
        }
        List<String> keys = new ArrayList<>();
        lease.path("keys").forEach(key -> keys.add(key.asText()));
        return new LeaseState(
                lease.path("id").asText(),
                Duration.ofMillis(lease.path("ttl_ms").asLong()),
                Duration.ofMillis(lease.path("expires_in_ms").asLong()),
                List.copyOf(keys),
                lease.path("more").asBoolean());
    }

    /** Empty only for {@code lease_not_found}: the 404 of a proxy says nothing about the lease. */
    private static Optional<Answer> found(Answer response) {
        return !response.ok() && Problem.of(response).code().equals(ErrorCode.LEASE_NOT_FOUND.code())
                ? Optional.empty()
                : Optional.of(AshlarClient.succeeded(response));
    }
}
