package dev.ashlar.backup.restore;

import java.net.URI;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.cluster.SeedState;

/**
 * The response of {@code GET /v1/seed}.
 *
 * @param state {@link SeedState#UNKNOWN} from a store before 0.6.0
 * @param store the store that has responded
 */
public record SeedStatus(SeedState state, int shards, URI store) {
    public static final String LOST =
            "a disk was lost before the restored data had all its replicas. Start the cluster with empty disks, and repeat the restore.";

    static final String PATH = "/v1/seed";

    public static SeedStatus of(ApiClient stores) throws InterruptedException {
        Answer response = stores.send(Call.get(PATH));
        if (response.status() == 404) {
            return new SeedStatus(SeedState.UNKNOWN, 0, response.from());
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        JsonValue status = JsonValue.of(response);
        return new SeedStatus(
                SeedState.of(status.path("state").asText()),
                status.path("shards").asInt(),
                response.from());
    }
}
