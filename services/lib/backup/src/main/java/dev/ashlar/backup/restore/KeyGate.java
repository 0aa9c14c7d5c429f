package dev.ashlar.backup.restore;

import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;

/**
 * Closes the keys of {@code /v1/kv} to clients while a restore writes them. They stay closed until {@link #open}, also when the
 * restore is interrupted. A cluster before data format 4 cannot close its keys.
 */
public final class KeyGate {
    /**
     * Query of the reads of single keys and the create-only batches that pass while the keys are closed. A header would not
     * reach the stores through a proxy that drops those it does not know.
     */
    static final String PASS = "?restore=true";

    private KeyGate() {}

    /** Returns false if the cluster cannot close its keys. */
    public static boolean close(ApiClient stores) throws InterruptedException {
        return send(stores, "PUT").ok();
    }

    /** Fails if the cluster keeps its keys closed, as for the restore of another backup. */
    public static void open(ApiClient stores) throws InterruptedException {
        Answer response = send(stores, "POST");
        if (response.status() == 409 && isClosed(stores)) {
            throw Problem.of(response);
        }
    }

    /** Reads a key, also while the keys are closed. */
    public static Answer read(ApiClient stores, String path) throws InterruptedException {
        Answer response = stores.send(Call.get(path + PASS));
        // Release 0.1.0 refuses the parameter, and never closes its keys.
        return response.status() == 400 ? stores.send(Call.get(path)) : response;
    }

    /** Whether a restore has closed the keys, and has not opened them again. */
    static boolean isClosed(ApiClient stores) throws InterruptedException {
        Answer response = stores.send(Call.get("/v1/kv?keys_only=true&limit=1"));
        return response.status() == 503 && Problem.of(response).code().equals("restoring");
    }

    /** Release 0.1.0 does not know the route, and a cluster that is not finalized refuses it. */
    private static Answer send(ApiClient stores, String method) throws InterruptedException {
        Answer response = stores.send(new Call(method, "/v1/restore", Map.of(), Optional.empty()));
        if (!response.ok() && response.status() != 404 && response.status() != 409) {
            throw Problem.of(response);
        }
        return response;
    }
}
