package dev.ashlar.store.http.command;

import java.util.List;
import java.util.Set;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.http.JsonText;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;

/** Requests for locks and their answers as JSON. Pure. */
final class LockJson {
    private static final Set<String> ACQUIRE = Set.of("owner", "ttl", "wait");
    private static final Set<String> RELEASE = Set.of("owner");
    private static final long TTL_MS_DEFAULT = 30_000;

    /** @param waitMs how long to try */
    record Wanted(KvCommand.Lock lock, long waitMs) {}

    private LockJson() {}

    static Wanted acquire(String name, byte[] body) {
        JsonFields fields = JsonFields.parse(body, "the request", ACQUIRE);
        long ttlMs = fields.durationMs("ttl", Limits.TTL_MS_MIN, Limits.LOCK_TTL_MS_MAX, TTL_MS_DEFAULT);
        return new Wanted(
                new KvCommand.Lock(name, fields.text("owner"), ttlMs),
                fields.durationMs("wait", 0, Limits.WAIT_MS_MAX, 0));
    }

    static KvCommand.Unlock release(String name, byte[] body) {
        if (body.length == 0) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a lock is released by its owner: name the owner in the query, as in '?owner=worker-1', or in a JSON body");
        }
        return new KvCommand.Unlock(
                name, JsonFields.parse(body, "the request", RELEASE).text("owner"));
    }

    static String held(KvCommand.Lock lock, KvResult.LockHeld held, int shard) {
        StringBuilder out = new StringBuilder("{\"name\":");
        JsonText.quote(out, lock.name());
        out.append(",\"owner\":");
        JsonText.quote(out, lock.owner());
        return out.append(",\"fencing_token\":")
                .append(held.token())
                .append(",\"acquired\":")
                .append(held.acquired())
                .append(",\"ttl_ms\":")
                .append(lock.ttlMs())
                .append(",\"shard\":")
                .append(shard)
                .append("}\n")
                .toString();
    }

    static String list(List<HeldLock> locks, boolean more) {
        StringBuilder out = new StringBuilder("{\"items\":[");
        for (HeldLock lock : locks) {
            out.append(out.charAt(out.length() - 1) == '[' ? "{\"name\":" : ",{\"name\":");
            JsonText.quote(out, lock.name());
            out.append(',').append(holder(lock.holder())).append('}');
        }
        return out.append("],\"more\":").append(more).append("}\n").toString();
    }

    static String holder(String name, LockHolder held, int shard) {
        StringBuilder out = new StringBuilder("{\"name\":");
        JsonText.quote(out, name);
        return out.append(',')
                .append(holder(held))
                .append(",\"shard\":")
                .append(shard)
                .append("}\n")
                .toString();
    }

    /** What a refusal says beside the problem: who holds it, and for how long at most. */
    static String holder(LockHolder held) {
        StringBuilder out = new StringBuilder("\"owner\":");
        JsonText.quote(out, held.owner());
        return out.append(",\"fencing_token\":")
                .append(held.token())
                .append(",\"expires_in_ms\":")
                .append(held.leftMs())
                .toString();
    }
}
