package dev.ashlar.backup.restore;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;

/**
 * Closes the keys of {@code /v1/kv} to clients while a restore writes them. They stay closed until {@link #open}, also when the
 * restore is interrupted. A shard that an unfinished restore holds in data format 3 refuses both steps with 409.
 */
final class KeyGate {
    /**
     * Query of the reads, the lists and the create-only batches that pass while the keys are closed. A header would not
     * reach the stores through a proxy that drops those it does not know.
     */
    static final String PASS = "?restore=true";

    /** Twice the keys that early clients may have. */
    private static final int LISTED_KEYS_MAX = 20_000;

    private KeyGate() {}

    /**
     * Closes the keys.
     *
     * @param resumes whether the restore may have begun in data format 3
     * @return the revision of shard 0; empty if the cluster cannot close its keys
     */
    static OptionalLong close(ApiClient stores, boolean resumes) throws InterruptedException {
        Answer response = send(stores, "PUT");
        if (response.ok()) {
            return OptionalLong.of(JsonValue.of(response).path("revision").asLong());
        }
        if (!resumes || !Survey.hasOldFormat(stores)) {
            throw Problem.of(response);
        }
        return OptionalLong.empty();
    }

    /**
     * The closed keys that {@code /v1/kv} has written, without those that only a row has restored. Empty if they are too many.
     */
    static Optional<Set<String>> list(ApiClient stores) throws InterruptedException {
        Set<String> keys = new HashSet<>();
        String cursor = "";
        do {
            if (keys.size() >= LISTED_KEYS_MAX) {
                return Optional.empty();
            }
            JsonValue page = JsonValue.of(stores.ask(
                    Call.get("/v1/kv" + PASS + "&keys_only=true&limit=1000&cursor=" + Paths.encoded(cursor))));
            page.path("items").forEach(item -> keys.add(item.path("key").asText()));
            cursor = page.path("cursor").asText();
        } while (!cursor.isEmpty());
        return Optional.of(keys);
    }

    /** Fails if the cluster keeps its keys closed, as for the restore of another backup. */
    static void open(ApiClient stores) throws InterruptedException {
        Answer response = send(stores, "POST");
        if (response.status() == 409 && isClosed(stores)) {
            throw Problem.of(response);
        }
    }

    /** Reads a key, also while the keys are closed. */
    static Answer read(ApiClient stores, String path) throws InterruptedException {
        return stores.send(Call.get(path + PASS));
    }

    /** Whether a restore has closed the keys, and has not opened them again. */
    static boolean isClosed(ApiClient stores) throws InterruptedException {
        Answer response = stores.send(Call.get("/v1/kv?keys_only=true&limit=1"));
        boolean isClosed =
                response.status() == 503 && Problem.of(response).code().equals("restoring");
        if (!isClosed && !response.ok() && !needsLogin(response)) {
            throw Problem.of(response);
        }
        return isClosed;
    }

    /** Whether etcd's users protect the keys of {@code /v1/kv}, which they do only outside a restore. */
    static boolean needsLogin(Answer response) {
        return response.status() == 403 && needsLogin(Problem.of(response));
    }

    static boolean needsLogin(AshlarException refused) {
        return refused.status() == 403 && String.valueOf(refused.getMessage()).contains("etcd's users");
    }

    private static Answer send(ApiClient stores, String method) throws InterruptedException {
        Answer response = stores.send(new Call(method, "/v1/restore", Map.of(), Optional.empty()));
        if (!response.ok() && response.status() != 409) {
            throw Problem.of(response);
        }
        return response;
    }
}
