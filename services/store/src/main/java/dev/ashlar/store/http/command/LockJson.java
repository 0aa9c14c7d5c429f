package dev.ashlar.store.http.command;

import java.io.IOException;
import java.util.List;
import java.util.Set;

import com.fasterxml.jackson.core.JsonGenerator;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.http.LeaseCalls;
import dev.ashlar.store.kv.command.HeldLock;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.replica.Replicas;

/** Parses requests for locks, and writes their responses as JSON. Pure. */
final class LockJson {
    private static final Set<String> ACQUIRE = Set.of("owner", "ttl", "wait");
    private static final Set<String> RELEASE = Set.of("owner");
    private static final long TTL_MS_DEFAULT = 30_000;

    /**
     * @param waitMs how long to wait while another owner holds the lock
     * @param keepsPlace whether a waiter in a keyspace keeps its place for its next request
     */
    record Acquisition(KvCommand.Lock lock, long waitMs, boolean keepsPlace) {}

    private LockJson() {}

    static Acquisition acquire(String name, byte[] body, boolean keepsPlace) {
        JsonFields fields = JsonFields.parse(body, "the request", ACQUIRE);
        long ttlMs = fields.durationMs("ttl", Limits.TTL_MS_MIN, Limits.LOCK_TTL_MS_MAX, TTL_MS_DEFAULT);
        return new Acquisition(
                new KvCommand.Lock(name, fields.text("owner"), ttlMs),
                fields.durationMs("wait", 0, Limits.WAIT_MS_MAX, 0),
                keepsPlace);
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
        return JsonText.object(json -> writeHeld(json, lock, held, lock.ttlMs(), shard));
    }

    static String held(KvCommand.Lock lock, LockQueue.Renewed renewed, boolean acquired) {
        KvResult.LockHeld held = new KvResult.LockHeld(renewed.hold().token(), acquired);
        return JsonText.object(json -> {
            writeHeld(json, lock, held, renewed.ttlMs(), Replicas.KEYSPACES);
            writeKey(json, renewed.hold());
        });
    }

    private static void writeHeld(
            JsonGenerator json, KvCommand.Lock lock, KvResult.LockHeld held, long ttlMs, int shard) throws IOException {
        json.writeStringField("name", lock.name());
        json.writeStringField("owner", lock.owner());
        json.writeNumberField("fencing_token", held.token());
        json.writeBooleanField("acquired", held.acquired());
        json.writeNumberField("ttl_ms", ttlMs);
        json.writeNumberField("shard", shard);
    }

    private static void writeKey(JsonGenerator json, LockQueue.Front hold) throws IOException {
        json.writeStringField("lease", LeaseCalls.text(hold.lease()));
        json.writeStringField("key", hold.key());
        if (!hold.text().isEmpty()) {
            json.writeStringField("text", hold.text());
        }
    }

    static String list(List<HeldLock> locks, boolean more) {
        return JsonText.object(json -> {
            json.writeArrayFieldStart("items");
            for (HeldLock lock : locks) {
                json.writeStartObject();
                json.writeStringField("name", lock.name());
                writeHolder(json, lock.holder());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeBooleanField("more", more);
        });
    }

    static String holder(String name, LockHolder held, int shard) {
        return JsonText.object(json -> {
            json.writeStringField("name", name);
            writeHolder(json, held);
            json.writeNumberField("shard", shard);
        });
    }

    static String holder(String name, LockHolder held, LockQueue.Front hold) {
        return JsonText.object(json -> {
            json.writeStringField("name", name);
            writeHolder(json, held);
            json.writeNumberField("shard", Replicas.KEYSPACES);
            writeKey(json, hold);
        });
    }

    /** The extra JSON fields of the error {@code locked}: who holds the lock, and for how long at most. */
    static String holder(LockHolder held) {
        return JsonText.members(json -> writeHolder(json, held));
    }

    private static void writeHolder(JsonGenerator json, LockHolder held) throws IOException {
        json.writeStringField("owner", held.owner());
        json.writeNumberField("fencing_token", held.token());
        json.writeNumberField("expires_in_ms", held.leftMs());
    }
}
