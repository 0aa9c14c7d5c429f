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

/** The calls for the leases of a keyspace. They throw as those of {@link AshlarClient} do. Thread-safe. */
public final class Leases {
    private static final String PATH = "/v1/leases";

    /** A keyspace is in one shard, so any key leads to its leader. */
    private static final String ANY_KEY = "lease";

    private final Sender sender;

    Leases(Sender sender) {
        this.sender = sender;
    }

    /** Grants a lease for 1 s to 365 days. A retry may leave another lease without keys, which expires. */
    public HeldLease grant(Duration ttl) {
        byte[] body = Utf8.bytes(JsonValue.line(Map.of("ttl", ttl.toMillis() + "ms")));
        long sentNanos = System.nanoTime();
        Answer response =
                sender.send(new Call("POST", PATH, Sender.JSON, Optional.of(body)), ANY_KEY, Renewal.attemptLimit(ttl));
        return held(AshlarClient.succeeded(response), sentNanos);
    }

    /** Renews a lease that any process has granted; empty when it has ended. */
    public Optional<HeldLease> renew(String id) {
        long sentNanos = System.nanoTime();
        // The TTL is not known yet, and may be short.
        return renew(id, Renewal.attemptLimit(Duration.ZERO)).map(response -> held(response, sentNanos));
    }

    Optional<Answer> renew(String id, Duration attemptLimit) {
        return found(
                sender.send(new Call("POST", path(id) + "/renew", Map.of(), Optional.empty()), ANY_KEY, attemptLimit));
    }

    /** Reads a lease; empty when it has ended. */
    public Optional<LeaseState> get(String id, boolean withKeys) {
        return found(sender.send(Call.get(path(id) + (withKeys ? "?keys=true" : "")), ANY_KEY))
                .map(Leases::state);
    }

    /** Ends a lease and deletes its keys. False when the lease had certainly ended before this call. */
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
                        || !AshlarClient.succeeded(response)
                                .header("Ashlar-Lease")
                                .equals(id)
                ? Optional.empty()
                : Optional.of(new Entry(key, response.body(), response.revision(), response.header("Content-Type")));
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

    private HeldLease held(Answer response, long sentNanos) {
        LeaseState state = state(response);
        HeldLease lease = new HeldLease(this, state.id(), state.ttl(), sentNanos);
        // The TTL counts from the first attempt. After retries, a renewal keeps the lease from looking lost.
        if (lease.left().compareTo(lease.ttl().dividedBy(2)) < 0) {
            lease.renew();
        }
        return lease;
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

    /** Empty only for {@code lease_not_found}: the 404 of a proxy or an older store says nothing about the lease. */
    private static Optional<Answer> found(Answer response) {
        return !response.ok() && Problem.of(response).code().equals(ErrorCode.LEASE_NOT_FOUND.code())
                ? Optional.empty()
                : Optional.of(AshlarClient.succeeded(response));
    }
}
