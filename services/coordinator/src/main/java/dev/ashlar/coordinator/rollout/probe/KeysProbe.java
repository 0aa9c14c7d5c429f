package dev.ashlar.coordinator.rollout.probe;

import java.io.IOException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;

import dev.ashlar.access.Access;
import dev.ashlar.coordinator.rollout.probe.StoreCalls.ErrorResponse;
import dev.ashlar.coordinator.rollout.probe.StoreCalls.Request;

/** Asks a store whether a restore or a migration has closed keys. Heartbeats do not report that. */
public final class KeysProbe {
    public enum Keys {
        OPEN,
        CLOSED,
        MIGRATING,
        /** A single keyspace is being restored. */
        KEYSPACE_CLOSED,
        /** The data is not of format 4 yet. The coordinators know that without a probe. */
        OLD_FORMAT,
        UNKNOWN
    }

    private final StoreCalls calls;
    private final ObjectMapper json;

    public KeysProbe(Vertx vertx, Access access, ObjectMapper json) {
        this.calls = new StoreCalls(vertx, access);
        this.json = json;
    }

    /** @param allShards whether to look beyond shard 0, by a list that the stores count as a client's request */
    public Keys ask(ProbeTarget store, boolean allShards) throws InterruptedException {
        try {
            Keys keys = of(json.readTree(calls.send(Request.http(store, Call.LIST_KEYSPACES, "/v1/keyspaces"), "")));
            if (keys == Keys.OPEN && allShards) {
                calls.send(Request.http(store, Call.HTTP_LIST, "/v1/kv?keys_only=true&limit=1"), "");
            }
            return keys;
        } catch (IOException failed) {
            return failed instanceof ErrorResponse response && response.isRestoring() ? Keys.CLOSED : Keys.UNKNOWN;
        } finally {
            calls.forgetSent();
        }
    }

    private static Keys of(JsonNode list) {
        if (!list.has("keyspaces")) {
            return Keys.UNKNOWN;
        }
        Keys keys = Keys.OPEN;
        for (JsonNode keyspace : list.path("keyspaces")) {
            boolean isDefault = keyspace.path("name").asText().equals("default");
            String state = keyspace.path("state").asText();
            if (isDefault && state.equals("migrating")) {
                return Keys.MIGRATING;
            }
            if (state.equals("restoring")) {
                keys = Keys.KEYSPACE_CLOSED;
            }
        }
        return list.path("keys_closed").asBoolean() ? Keys.CLOSED : keys;
    }
}
