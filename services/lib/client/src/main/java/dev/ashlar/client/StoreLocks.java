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

/**
 * The locks of {@code /v1/locks}.
 *
 * <ol>
 *   <li>A response does not say when during the wait the TTL began. So a lock whose request took more than a third of
 *       the TTL is renewed before the caller gets it.
 *   <li>Renewals and releases carry the fence, so they cannot touch a later hold of the same owner.
 * </ol>
 */
final class StoreLocks {
    private static final int NOT_FOUND = 404;
    private static final int FENCED = 412;

    private final Sender sender;

    StoreLocks(Sender sender) {
        this.sender = sender;
    }

    /** @param isShared whether other acquisitions may use the same owner */
    Optional<HeldLock> acquire(String name, String owner, boolean isShared, Duration ttl, Duration wait) {
        LockRequests requests = new LockRequests(name, owner, ttl.toMillis() + "ms");
        AtomicLong sentNanos = new AtomicLong();
        Answer response;
        try {
            response = requests.await(wait, sender.connection().timeout(), call -> {
                sentNanos.set(System.nanoTime());
                Answer waited = sender.send(call, name);
                if (!waited.ok() || System.nanoTime() - sentNanos.get() <= ttl.toNanos() / 3) {
                    return waited;
                }
                sentNanos.set(System.nanoTime());
                return renewAfterWait(requests, ttl);
            });
        } catch (UnknownOutcomeException unknown) {
            if (!isShared && Thread.currentThread().isInterrupted()) {
                abandon(requests, unknown);
            }
            throw unknown;
        }
        if (!response.ok()) {
            return Optional.empty();
        }
        Fence fence = new Fence(name, token(response));
        return Optional.of(
                new HeldLock(fence, owner, Optional.empty(), new Held(requests, fence, ttl, sentNanos.get())));
    }

    /**
     * Releases a lock that an interrupted request may have acquired. When all pods shut down together, a waiter may get
     * the lock just as it is interrupted.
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

        Held(LockRequests requests, Fence fence, Duration ttl, long sentNanos) {
            super("lock " + fence.lock(), ttl, sentNanos);
            this.requests = requests;
            this.fence = fence;
        }

        @Override
        boolean sendRenewal(Duration attemptLimit) {
            Answer response = sender.send(fenced(requests.renew(), fence), fence.lock(), attemptLimit);
            return response.status() != FENCED
                    && LockRequests.decided(response).ok()
                    && token(response) == fence.token();
        }

        @Override
        boolean sendRelease() {
            Answer response = sender.cleanUp(fenced(requests.release(), fence), fence.lock());
            if (response.status() != NOT_FOUND
                    && response.status() != FENCED
                    && LockRequests.decided(response).ok()) {
                return true;
            }
            // If the TTL has not ended, an earlier attempt that got no response must have released the lock.
            return response.perhapsDone() && hasTimeLeft();
        }
    }

    private static Call fenced(Call call, Fence fence) {
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.put(WriteOptions.FENCING, fence.header());
        return new Call(call.method(), call.path(), headers, call.body());
    }

    private static long token(Answer response) {
        JsonValue token = JsonValue.of(response).path("fencing_token");
        if (token.asLong() < 1) {
            throw new AshlarException("not_understood", response.status(), "a lock without a token.");
        }
        return token.asLong();
    }
}
