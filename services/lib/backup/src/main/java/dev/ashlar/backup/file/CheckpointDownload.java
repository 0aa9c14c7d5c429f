package dev.ashlar.backup.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Failures;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.route.LeaderMap;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.SnapshotRecords;

/**
 * Downloads a checkpoint shard by shard, and verifies it while it arrives. Each shard comes from a replica itself: from
 * a healthy follower if there is one, so that the leader's disk is spared. The client's endpoints come last, for a
 * client that cannot reach the stores' own addresses.
 */
public final class CheckpointDownload implements Download.Source {
    /** A store flushes its state before the first byte, and counts its keys before the manifest. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

    private static final int PROBLEM_BYTES_MAX = 64 << 10;

    private final ApiClient stores;
    private final Progress progress;
    /** Stores that did not respond are asked last for the remaining shards. */
    private final Set<URI> silent = new HashSet<>();

    public CheckpointDownload(ApiClient stores, Progress progress) {
        this.stores = stores;
        this.progress = progress;
    }

    @Override
    public Backup writeTo(OutputStream out) throws IOException, InterruptedException {
        long createdMs = System.currentTimeMillis();
        JsonValue view = view();
        int count = view.path("shards").size();
        if (count == 0) {
            throw new IOException("the cluster has no shards yet");
        }
        BackupHeader header = new BackupHeader(
                view.path("cluster_id").asText(),
                createdMs,
                view.path("stores").iterator().next().path("version").asText(),
                count);
        List<ShardManifest> shards = new ArrayList<>();
        for (int shard = 0; shard < count; shard++) {
            try (InputStream body = open(header.clusterId(), shard)) {
                if (shard == 0) {
                    CheckpointFile.writeHeader(out, header);
                }
                shards.add(CheckpointFile.readShard(
                        progress.counting(new Download.Tee(body, out)), shard, (_, in) -> new SnapshotRecords(in)
                                .check(true)));
            }
        }
        CheckpointFile.writeEnd(out, header);
        return new Checkpoint(header, shards).reported(progress);
    }

    private JsonValue view() throws InterruptedException {
        return JsonValue.of(stores.ask(Call.get("/v1/cluster")));
    }

    /** Asks each store in turn, and again while the shard may be electing a leader. */
    private InputStream open(String clusterId, int shard) throws IOException, InterruptedException {
        Call call = Call.get("/v1/archive/checkpoints/" + shard + "?manifest=true&cluster=" + Paths.encoded(clusterId));
        long deadlineNanos = System.nanoTime() + Limits.STREAM_LEADER_WAIT_MS * 1_000_000;
        while (true) {
            List<Answer> refusals = new ArrayList<>();
            List<String> failures = new ArrayList<>();
            for (URI store : candidates(view(), shard)) {
                try {
                    HttpResponse<InputStream> response = stores.open(store, call, SILENCE_MAX);
                    if (response.statusCode() == 200) {
                        return response.body();
                    }
                    try (InputStream body = response.body()) {
                        refusals.add(new Answer(
                                store,
                                response.statusCode(),
                                response.headers(),
                                body.readNBytes(PROBLEM_BYTES_MAX),
                                false));
                    }
                    failures.add(store + ": " + Problem.of(refusals.getLast()).getMessage());
                } catch (IOException failed) {
                    silent.add(store);
                    failures.add(store + ": " + Failures.reason(failed));
                }
            }
            Optional<Answer> lasting = refusals.stream()
                    .filter(refusal -> refusal.status() < 429)
                    .max(Comparator.comparingInt(Answer::status));
            if (lasting.isPresent()) {
                throw lasting.get().status() == 400 || lasting.get().status() == 404
                        ? new AshlarException(
                                "conflict",
                                409,
                                "a checkpoint needs stores of 0.6.0 or later, so no backup was made."
                                        + " Finish the upgrade, or leave --checkpoint out.")
                        : Problem.of(lasting.get());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(
                        "no replica of shard " + shard + " sends a checkpoint: " + String.join("; ", failures));
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private List<URI> candidates(JsonValue view, int shard) {
        LeaderMap map = LeaderMap.parse(view);
        List<URI> urls = map.urls(stores.connection());
        Set<String> healthy = new HashSet<>();
        for (JsonValue store : view.path("stores")) {
            if (store.path("phase").asText().equals("serving")
                    && store.path("alarms").size() == 0) {
                healthy.add(store.path("name").asText());
            }
        }
        Stream<URI> voters = map.voters(view).getOrDefault(shard, List.of()).stream()
                .sorted(Comparator.comparing(
                                (Integer store) -> !healthy.contains(map.names().get(store)))
                        .thenComparing(store -> store == map.leaderOf(shard)))
                .map(urls::get);
        return Stream.concat(voters, stores.connection().endpoints().stream())
                .distinct()
                .sorted(Comparator.comparing(silent::contains))
                .toList();
    }
}
