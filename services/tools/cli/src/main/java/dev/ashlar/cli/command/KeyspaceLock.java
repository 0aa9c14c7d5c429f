package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.LockHolder;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.error.ErrorCode;

/**
 * Implements {@code ashlar lock --keyspace}. The HTTP lock API, {@code /v1/locks}, is not available in a keyspace, so
 * this class uses the Java client's lease-based lock. It returns the same JSON and errors as {@code /v1/locks}.
 *
 * @param client the Java client for the keyspace. It keeps no connection open, so it need not be closed
 */
record KeyspaceLock(AshlarClient client, String name) {
    JsonValue holder() {
        LockHolder holder = client.lockHolder(name).orElseThrow(KeyspaceLock::free);
        return json(
                "name", name,
                "owner", holder.owner(),
                "fencing_token", holder.fencingToken(),
                "expires_in_ms", holder.left().toMillis(),
                "shard", 0);
    }

    JsonValue acquire(String owner, Duration ttl, Duration wait) {
        long tokenBefore = client.lockHolder(name).map(LockHolder::fencingToken).orElse(0L);
        HeldLock lock = client.lock(name, owner, ttl, wait).orElseThrow(() -> locked(client.lockHolder(name)));
        return json(
                "name",
                name,
                "owner",
                owner,
                "fencing_token",
                lock.fencingToken(),
                "acquired",
                lock.fencingToken() != tokenBefore,
                "ttl_ms",
                lock.ttl().toMillis(),
                "shard",
                0);
    }

    /**
     * Releases the lock if {@code owner} holds it. The Java client releases only through a {@link HeldLock} handle, so
     * this method first gets one by acquiring the lock again as the same owner.
     */
    void release(String owner) {
        LockHolder holder = client.lockHolder(name).orElseThrow(KeyspaceLock::free);
        if (!holder.owner().equals(owner)) {
            throw locked(Optional.of(holder));
        }
        HeldLock lock = client.lock(name, owner, Duration.ofSeconds(30), Duration.ZERO)
                .orElseThrow(() -> locked(client.lockHolder(name)));
        if (!lock.release()) {
            throw free();
        }
    }

    private static AshlarException free() {
        return error(ErrorCode.NOT_FOUND, "nobody holds the lock.");
    }

    private static AshlarException locked(Optional<LockHolder> holder) {
        return error(
                ErrorCode.LOCKED,
                holder.map(other -> "the lock is held by '" + ValuePreview.printable(other.owner()) + "' for at most "
                                + (other.left().toMillis() + 999) / 1_000 + " s more.")
                        .orElse("another owner held the lock a moment ago; try again."));
    }

    private static AshlarException error(ErrorCode code, String detail) {
        return new AshlarException(code.code(), code.status(), detail);
    }

    private static JsonValue json(Object... namesAndValues) {
        try {
            return JsonValue.parse(Utf8.bytes(JsonValue.line(JsonValue.object(namesAndValues))));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
