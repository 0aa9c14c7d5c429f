package dev.ashlar.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.Utf8;

/**
 * Calls for locks.
 *
 * <ol>
 *   <li>Waiting is done in slices, so that each request is short and a store that stops in between does not matter.
 *   <li>A try that is repeated is asked by the same owner, so it gets the same lock under the same token.
 *   <li>A renewal that comes back with another token was too late: the lock had run out, and another may have held it.
 *       What it acquired is released.
 * </ol>
 */
final class Locks {
    private static final long SLICE_MS_MAX = 30_000;
    private static final int REFUSED = 409;
    private static final int NOT_FOUND = 404;

    private final Sender sender;
    private final long sliceMsMax;

    Locks(Sender sender, Duration timeout) {
        this.sender = sender;
        this.sliceMsMax = Math.min(SLICE_MS_MAX, Math.max(100, timeout.toMillis() / 4));
    }

    Optional<HeldLock> acquire(String name, String owner, Duration ttl, Duration wait) {
        long endNanos = System.nanoTime() + wait.toNanos();
        while (true) {
            long nowNanos = System.nanoTime();
            long leftMs = Math.max(0, (endNanos - nowNanos) / 1_000_000);
            Answer answer = ask(name, owner, ttl, Math.min(sliceMsMax, leftMs));
            if (answer.ok()) {
                return Optional.of(new HeldLock(this, new Fence(name, token(answer)), owner, ttl, nowNanos));
            }
            if (answer.status() != REFUSED) {
                throw Problem.of(answer);
            }
            if (leftMs <= sliceMsMax) {
                return Optional.empty();
            }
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

    boolean renew(HeldLock lock, Duration ttl) {
        Answer answer = ask(lock.name(), lock.owner(), ttl, 0);
        if (answer.ok()) {
            if (token(answer) == lock.fencingToken()) {
                return true;
            }
            release(lock);
            return false;
        }
        if (answer.status() == REFUSED) {
            return false;
        }
        throw Problem.of(answer);
    }

    boolean release(HeldLock lock) {
        Answer answer = sender.send(
                new Call(
                        "DELETE",
                        Paths.lock(lock.name()),
                        Sender.JSON,
                        Optional.of(json(Map.of("owner", lock.owner())))),
                lock.name());
        if (answer.ok()) {
            return true;
        }
        if (answer.status() == REFUSED || answer.status() == NOT_FOUND) {
            // Its time has not run out, so it was the try without an answer that released it.
            return answer.perhapsDone() && lock.left().compareTo(Duration.ZERO) > 0;
        }
        throw Problem.of(answer);
    }

    private Answer ask(String name, String owner, Duration ttl, long waitMs) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("owner", owner);
        body.put("ttl", ttl.toMillis() + "ms");
        body.put("wait", waitMs + "ms");
        return sender.send(new Call("POST", Paths.lock(name), Sender.JSON, Optional.of(json(body))), name);
    }

    private static byte[] json(Map<String, ?> body) {
        return Utf8.bytes(JsonValue.line(body));
    }

    private static long token(Answer answer) {
        JsonValue token = JsonValue.of(answer).path("fencing_token");
        if (token.asLong() < 1) {
            throw new AshlarException("not_understood", answer.status(), "a lock without a token.");
        }
        return token.asLong();
    }
}
