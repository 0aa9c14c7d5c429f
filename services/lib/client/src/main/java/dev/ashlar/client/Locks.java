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
        Answer answer = requests.await(wait, timeout, call -> {
            sentNanos.set(System.nanoTime());
            Answer waited = sender.send(call, name);
            if (!waited.ok() || System.nanoTime() - sentNanos.get() <= ttl.toNanos() / 3) {
                return waited;
            }
            sentNanos.set(System.nanoTime());
            return renewAfterWait(requests, ttl);
        });
        return decided(answer).ok()
                ? Optional.of(new HeldLock(this, new Fence(name, token(answer)), requests, ttl, sentNanos.get()))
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
        Answer answer = sender.send(Call.get(Paths.lock(name)), name);
        if (Problem.isNotFound(answer)) {
            return Optional.empty();
        }
        if (!answer.ok()) {
            throw Problem.of(answer);
        }
        JsonValue holder = JsonValue.of(answer);
        return Optional.of(new LockHolder(
                holder.path("owner").asText(),
                token(answer),
                Duration.ofMillis(holder.path("expires_in_ms").asLong())));
    }

    boolean renew(LockRequests requests, long token, Duration attemptLimit) {
        Answer answer = decided(sender.send(requests.renew(), requests.name(), attemptLimit));
        if (!answer.ok() || token(answer) == token) {
            return answer.ok();
        }
        try {
            sender.send(requests.release(), requests.name(), attemptLimit);
        } catch (AshlarException leftToItsTtl) {
            // The caller must learn of the loss in any case.
        }
        return false;
    }

    boolean release(LockRequests requests, Renewal renewal) {
        Answer answer = sender.send(requests.release(), requests.name());
        if (answer.status() != NOT_FOUND && decided(answer).ok()) {
            return true;
        }
        // If the TTL has not ended, the attempt without a response has released the lock.
        return answer.perhapsDone() && renewal.left().compareTo(Duration.ZERO) > 0;
    }

    /** Throws unless the response is a success, or says that another owner holds the lock. */
    private static Answer decided(Answer answer) {
        if (!answer.ok() && answer.status() != LockRequests.LOCKED) {
            throw Problem.of(answer);
        }
        return answer;
    }

    private static long token(Answer answer) {
        JsonValue token = JsonValue.of(answer).path("fencing_token");
        if (token.asLong() < 1) {
            throw new AshlarException("not_understood", answer.status(), "a lock without a token.");
        }
        return token.asLong();
    }
}
