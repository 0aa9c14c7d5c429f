package dev.ashlar.client;

import java.time.Duration;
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
 * Calls for locks.
 *
 * <ol>
 *   <li>A response does not say when during the wait the TTL began. So a lock whose request took more than a third of
 *       the TTL is renewed before the caller gets it.
 *   <li>A renewal that comes back with another token was too late: the lock had run out, and another may have held it.
 *       What it acquired is released.
 * </ol>
 */
final class Locks {
    private static final int NOT_FOUND = 404;

    private final Sender sender;
    private final Duration timeout;

    Locks(Sender sender, Duration timeout) {
        this.sender = sender;
        this.timeout = timeout;
    }

    Optional<HeldLock> acquire(String name, String owner, Duration ttl, Duration wait) {
        LockRequests requests = new LockRequests(name, owner, ttl.toMillis() + "ms");
        AtomicLong sentNanos = new AtomicLong();
        Answer response = requests.await(wait, timeout, call -> {
            sentNanos.set(System.nanoTime());
            Answer waited = sender.send(call, name);
            if (!waited.ok() || System.nanoTime() - sentNanos.get() <= ttl.toNanos() / 3) {
                return waited;
            }
            sentNanos.set(System.nanoTime());
            return renewAfterWait(requests, ttl);
        });
        return decided(response).ok()
                ? Optional.of(new HeldLock(this, new Fence(name, token(response)), requests, ttl, sentNanos.get()))
                : Optional.empty();
    }

    /** The lock was acquired, so no failure may claim that nothing was done. */
    private Answer renewAfterWait(LockRequests requests, Duration ttl) {
        try {
            return decided(sender.send(requests.renew(), requests.name(), Renewal.attemptLimit(ttl)));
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
        if (!response.ok()) {
            throw Problem.of(response);
        }
        JsonValue holder = JsonValue.of(response);
        return Optional.of(new LockHolder(
                holder.path("owner").asText(),
                token(response),
                Duration.ofMillis(holder.path("expires_in_ms").asLong())));
    }

    boolean renew(LockRequests requests, long token, Duration attemptLimit) {
        Answer response = decided(sender.send(requests.renew(), requests.name(), attemptLimit));
        if (!response.ok() || token(response) == token) {
            return response.ok();
        }
        try {
            sender.send(requests.release(), requests.name(), attemptLimit);
        } catch (AshlarException leftToItsTtl) {
            // The caller must learn of the loss in any case.
        }
        return false;
    }

    boolean release(LockRequests requests, Renewal renewal) {
        Answer response = sender.send(requests.release(), requests.name());
        if (response.status() != NOT_FOUND && decided(response).ok()) {
            return true;
        }
        // If the TTL has not ended, the attempt without a response has released the lock.
        return response.perhapsDone() && renewal.left().compareTo(Duration.ZERO) > 0;
    }

    /** Throws unless the response is a success, or says that another owner holds the lock. */
    private static Answer decided(Answer response) {
        if (!response.ok() && response.status() != LockRequests.LOCKED) {
            throw Problem.of(response);
        }
        return response;
    }

    private static long token(Answer response) {
        JsonValue token = JsonValue.of(response).path("fencing_token");
        if (token.asLong() < 1) {
            throw new AshlarException("not_understood", response.status(), "a lock without a token.");
        }
        return token.asLong();
    }
}
