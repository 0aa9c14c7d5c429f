package dev.ashlar.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.LockRequests;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;

/**
 * The locks of a client, which the stores keep. Thread-safe.
 *
 * <ol>
 *   <li>A response does not say when during the wait the TTL began. So a lock whose request took more than a third of
 *       the TTL is renewed before the caller gets it.
 *   <li>Renewals and releases carry the fence, so they cannot touch a later hold of the same owner.
 * </ol>
 */
final class Locks {
    /** Upper bound to which a longer wait is reduced, since its nanoseconds would overflow. */
    static final Duration FOREVER = Duration.ofDays(100 * 365);

    private static final int NOT_FOUND = 404;
    private static final int FENCED = 412;

    private final Sender sender;

    Locks(Sender sender) {
        this.sender = sender;
    }

    /** Refuses what the stores would refuse, for a recipe that sends its requests in the background. */
    static void check(String name, String owner, Duration ttl) {
        Paths.lock(name);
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

    /** Who asks for a lock. */
    enum Caller {
        /** An owner that other acquisitions may use too, so that an interrupt must not release the lock. */
        NAMED,
        /** An owner of this acquisition alone. */
        RANDOM,
        /** A candidate of an election, which asks again after its wait and so keeps its place in the queue. */
        CANDIDATE
    }

    Optional<HeldLock> acquire(String name, String owner, Caller caller, Duration ttl, Duration wait) {
        Duration limit = wait.isNegative() ? Duration.ZERO : wait.compareTo(FOREVER) > 0 ? FOREVER : wait;
        LockRequests requests = new LockRequests(name, owner, ttl.toMillis() + "ms");
        AtomicLong sentNanos = new AtomicLong();
        Answer response;
        try {
            response = requests.await(limit, sender.connection().timeout(), caller == Caller.CANDIDATE, call -> {
                sentNanos.set(System.nanoTime());
                Answer waited = sender.send(call, name);
                if (!waited.ok() || System.nanoTime() - sentNanos.get() <= ttl.toNanos() / 3) {
                    return waited;
                }
                sentNanos.set(System.nanoTime());
                return renewAfterWait(requests, ttl);
            });
        } catch (UnknownOutcomeException unknown) {
            if (caller != Caller.NAMED && Thread.currentThread().isInterrupted()) {
                abandon(requests, unknown);
            }
            throw unknown;
        }
        if (!response.ok()) {
            return Optional.empty();
        }
        Fence fence = new Fence(name, token(response));
        JsonValue held = JsonValue.of(response);
        Map<String, String> fencing = new HashMap<>(Map.of(WriteOptions.FENCING, fence.header()));
        // A keyspace that was created again repeats its tokens, but not its leases.
        Optional<String> lease = text(held, "lease");
        lease.ifPresent(id -> fencing.put(Leases.HEADER, id));
        Duration granted =
                Duration.ofMillis(Math.max(ttl.toMillis(), held.path("ttl_ms").asLong()));
        Hold hold = new Held(requests, fence, fencing, granted, sentNanos.get());
        return Optional.of(new HeldLock(fence, lease, owner, text(held, "key"), text(held, "text"), hold));
    }

    private static Optional<String> text(JsonValue object, String field) {
        return object.has(field) ? Optional.of(object.path(field).asText()) : Optional.empty();
    }

    /**
     * Gives up the place in the queue, or releases a lock that an interrupted request may have acquired. When all pods
     * shut down together, a waiter may get the lock just as it is interrupted.
     */
    private void abandon(LockRequests requests, UnknownOutcomeException unknown) {
        try {
            sender.cleanUp(requests.release(), requests.name());
        } catch (AshlarException leftToItsTtl) {
            unknown.addSuppressed(leftToItsTtl);
        }
    }

    /**
     * Renews a lock after a long wait. The lock was acquired, so any failure is reported as an unknown outcome, and
     * never as a call that changed nothing.
     */
    private Answer renewAfterWait(LockRequests requests, Duration ttl) {
        try {
            return LockRequests.decided(sender.send(requests.renew(), requests.name(), Hold.attemptLimit(ttl)));
        } catch (AshlarException failed) {
            throw new UnknownOutcomeException(
                    "the lock was acquired, but could not be renewed after the wait. It is free after its TTL: "
                            + failed.getMessage(),
                    Optional.empty());
        }
    }

    Optional<LockHolder> holder(String name) {
        Answer response = sender.send(Call.get(Paths.lock(name)), name);
        if (Problem.isNotFound(response)) {
            return Optional.empty();
        }
        JsonValue holder = JsonValue.of(AshlarClient.succeeded(response));
        return Optional.of(new LockHolder(
                holder.path("owner").asText(),
                token(response),
                Duration.ofMillis(holder.path("expires_in_ms").asLong())));
    }

    private final class Held extends Hold {
        private final LockRequests requests;
        private final Fence fence;
        private final Map<String, String> fencing;

        Held(LockRequests requests, Fence fence, Map<String, String> fencing, Duration ttl, long sentNanos) {
            super("lock " + fence.lock(), ttl, sentNanos);
            this.requests = requests;
            this.fence = fence;
            this.fencing = fencing;
        }

        @Override
        boolean sendRenewal(Duration attemptLimit) {
            Answer response = sender.send(fenced(requests.renew()), fence.lock(), attemptLimit);
            return response.status() != FENCED
                    && LockRequests.decided(response).ok()
                    && token(response) == fence.token();
        }

        @Override
        boolean sendRelease() {
            Answer response = sender.cleanUp(fenced(requests.release()), fence.lock());
            if (response.status() != NOT_FOUND
                    && response.status() != FENCED
                    && LockRequests.decided(response).ok()) {
                return true;
            }
            // If the TTL has not ended, an earlier attempt that got no response must have released the lock.
            return response.perhapsDone() && hasTimeLeft();
        }

        private Call fenced(Call call) {
            Map<String, String> headers = new HashMap<>(call.headers());
            headers.putAll(fencing);
            return new Call(call.method(), call.path(), headers, call.body());
        }
    }

    private static long token(Answer response) {
        JsonValue token = JsonValue.of(response).path("fencing_token");
        if (token.asLong() < 1) {
            throw new AshlarException("not_understood", response.status(), "a lock without a token.");
        }
        return token.asLong();
    }
}
