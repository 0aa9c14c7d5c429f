package dev.ashlar.backup.restore;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.SeedState;

/**
 * The response of {@code GET /v1/seed}.
 *
 * @param state {@link SeedState#UNKNOWN} until a coordinator has reported to a store with shards
 * @param replicas the number of voters that each shard should have; 0 until a coordinator has reported it
 * @param freeBytes room for a seed on the store; empty unless it waits for one
 * @param store the store that has responded
 */
public record SeedStatus(SeedState state, int shards, int replicas, OptionalLong freeBytes, URI store) {
    public static final String LOST = "a disk was lost before the restored data had a second replica, and no key was"
            + " served. Start the cluster with empty disks, and repeat the restore.";

    static final String PATH = "/v1/seed";

    public static SeedStatus of(ApiClient stores) throws InterruptedException {
        Answer response = stores.ask(Call.get(PATH));
        JsonValue status = JsonValue.of(response);
        return new SeedStatus(
                SeedState.of(status.path("state").asText()),
                status.path("shards").asInt(),
                status.path("replicas").asInt(),
                status.has("free_bytes")
                        ? OptionalLong.of(status.path("free_bytes").asLong())
                        : OptionalLong.empty(),
                response.from());
    }

    /** Says that a cluster has no shards, with the reasons that its view gives. */
    public static String forming(JsonValue view) {
        List<String> problems = new ArrayList<>();
        view.path("problems").forEach(problem -> problems.add(problem.asText()));
        return "the cluster is forming" + (problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")");
    }
}
