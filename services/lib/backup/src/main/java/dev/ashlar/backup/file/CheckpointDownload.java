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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.common.error.ErrorCode;

/**
 * Downloads a checkpoint shard by shard, and verifies it while it arrives. Each shard comes from a replica itself: from
 * a healthy follower if there is one, so that the leader's disk is spared. The client's endpoints come last, for a
 * client that cannot reach the stores' own addresses.
 *
 * <p>A silent store is given up if the status blames its disk, or calls it down, and another replica is left. Before the
 * first byte the download then continues with that replica. Later it ends with {@link Download.StalledException}.
 */
public final class CheckpointDownload implements Download.Source {
    /** A store cleans its checkpoint and counts the keys before the first byte. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

    private static final Duration SICK_SILENCE_MAX = Duration.ofSeconds(30);

    private static final Set<String> DISK_ALARMS = Set.of(Alarms.DISK_SLOW, Alarms.DISK_DEGRADED);

    private static final int PROBLEM_BYTES_MAX = 64 << 10;

    private final ApiClient stores;
    private final Progress progress;
    private final Duration sickSilenceMax;
    private final Duration leaderWait;

    /** Stores that did not respond are asked last for the remaining shards. */
    private final Set<URI> silent = ConcurrentHashMap.newKeySet();

    /** Stores that were given up. They are asked again only if no other one sends the shard, and are then awaited. */
    private final Set<URI> stalled = ConcurrentHashMap.newKeySet();

    public CheckpointDownload(ApiClient stores, Progress progress) {
        this(stores, progress, SICK_SILENCE_MAX, Duration.ofMillis(Limits.STREAM_LEADER_WAIT_MS));
    }

    CheckpointDownload(ApiClient stores, Progress progress, Duration sickSilenceMax, Duration leaderWait) {
        this.stores = stores;
        this.progress = progress;
        this.sickSilenceMax = sickSilenceMax;
        this.leaderWait = leaderWait;
    }

    /** The response of a store that has begun to send a shard. */
    private record Transfer(URI store, InputStream body) {}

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
            Transfer transfer = open(header.clusterId(), shard);
            try (StallWatch watch = watch(transfer.store(), shard);
                    InputStream body = watch.watching(transfer.body())) {
                if (shard == 0) {
                    CheckpointFile.writeHeader(out, header);
                }
                shards.add(CheckpointFile.readShard(
                        progress.counting(new Download.Tee(body, out)), shard, (_, in) -> new SnapshotRecords(in)
                                .check(true)));
            } catch (Download.StalledException stall) {
                giveUp(transfer.store(), stall);
                throw new Download.StalledException(stall.getMessage() + ". Try again");
            }
        }
        CheckpointFile.writeEnd(out, header);
        return new Checkpoint(header, shards).reported(progress);
    }

    private JsonValue view() throws InterruptedException {
        return JsonValue.of(stores.ask(Call.get("/v1/cluster")));
    }

    /** Asks each store in turn, and again while the shard may be electing a leader. */
    private Transfer open(String clusterId, int shard) throws IOException, InterruptedException {
        Call call = Call.get("/v1/archive/checkpoints/" + shard + "?manifest=true&cluster=" + Paths.encoded(clusterId));
        long deadlineNanos = System.nanoTime() + leaderWait.toNanos();
        boolean asksStalled = false;
        while (true) {
            List<Answer> refusals = new ArrayList<>();
            List<String> failures = new ArrayList<>();
            JsonValue view = view();
            for (URI store : candidates(view, shard)) {
                if (stalled.contains(store) && !asksStalled) {
                    continue;
                }
                try (StallWatch watch = watch(store, shard)) {
                    HttpResponse<InputStream> response = watch.await(() -> stores.open(store, call, SILENCE_MAX));
                    if (response.statusCode() == 200) {
                        return new Transfer(store, response.body());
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
                } catch (Download.StalledException stall) {
                    giveUp(store, stall);
                    failures.add(stall.getMessage());
                    deadlineNanos = System.nanoTime() + leaderWait.toNanos();
                } catch (IOException failed) {
                    silent.add(store);
                    failures.add(store + ": " + Failures.reason(failed));
                }
            }
            Optional<Answer> lasting = refusals.stream()
                    .filter(refusal -> refusal.status() < 429 || suggestsLogicalBackup(Problem.of(refusal)))
                    .max(Comparator.comparingInt(Answer::status));
            if (lasting.isPresent()) {
                throw Problem.of(lasting.get());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                if (asksStalled || stalled.isEmpty()) {
                    throw new IOException("no replica of shard " + shard + " sends a checkpoint: "
                            + String.join("; ", failures) + advice(voters(view, shard), refusals));
                }
                asksStalled = true;
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    /** Whether a store may have lacked the space or the time to clean its checkpoint. */
    public static boolean suggestsLogicalBackup(AshlarException refusal) {
        return refusal.known()
                .filter(code -> code == ErrorCode.DISK_FULL || code == ErrorCode.CONFLICT)
                .isPresent();
    }

    /** Advice for a client that reaches only stores without the shard. They forward a logical backup, and no checkpoint. */
    private static String advice(List<URI> voters, List<Answer> refusals) {
        return refusals.isEmpty() || refusals.stream().map(Answer::from).anyMatch(voters::contains)
                ? ""
                : ". If the stores' own addresses cannot be reached from here, as through a port-forward, leave"
                        + " --checkpoint out, or give --endpoint a port-forward to each store, separated by commas";
    }

    private StallWatch watch(URI store, int shard) {
        return new StallWatch(
                sickSilenceMax,
                () -> isReplaceable(store, shard),
                store + " has sent nothing of shard " + shard + " for " + sickSilenceMax.toSeconds()
                        + " s, and the status reports it as down or its disk as slow");
    }

    private void giveUp(URI store, Download.StalledException stall) {
        stalled.add(store);
        silent.add(store);
        progress.note(stall.getMessage() + "; another replica is asked next");
    }

    private boolean isReplaceable(URI store, int shard) throws InterruptedException {
        if (stalled.contains(store)) {
            return false;
        }
        try {
            JsonValue view = view();
            Set<URI> sick = urls(view, CheckpointDownload::isSick);
            return sick.contains(store)
                    && voters(view, shard).stream().anyMatch(other -> !sick.contains(other) && !silent.contains(other));
        } catch (AshlarException noStatus) {
            return false;
        }
    }

    private static boolean isSick(JsonValue store) {
        boolean isSick = Phase.of(store.path("phase").asText()) == Phase.DOWN;
        for (JsonValue alarm : store.path("alarms")) {
            isSick |= DISK_ALARMS.contains(alarm.asText());
        }
        return isSick;
    }

    private static boolean isHealthy(JsonValue store) {
        return Phase.of(store.path("phase").asText()) == Phase.SERVING
                && store.path("alarms").size() == 0;
    }

    private List<URI> candidates(JsonValue view, int shard) {
        return Stream.concat(voters(view, shard).stream(), stores.connection().endpoints().stream())
                .distinct()
                .sorted(Comparator.comparing(silent::contains))
                .toList();
    }

    /** The voters of a shard, healthy followers first. */
    private List<URI> voters(JsonValue view, int shard) {
        LeaderMap map = LeaderMap.parse(view);
        List<URI> urls = map.urls(stores.connection());
        Set<URI> healthy = urls(view, CheckpointDownload::isHealthy);
        return map.voters(view).getOrDefault(shard, List.of()).stream()
                .sorted(Comparator.comparing((Integer store) -> !healthy.contains(urls.get(store)))
                        .thenComparing(store -> store == map.leaderOf(shard)))
                .map(urls::get)
                .toList();
    }

    private Set<URI> urls(JsonValue view, Predicate<JsonValue> selected) {
        LeaderMap map = LeaderMap.parse(view);
        List<URI> all = map.urls(stores.connection());
        Set<URI> urls = new HashSet<>();
        for (JsonValue store : view.path("stores")) {
            int index = map.names().indexOf(store.path("name").asText());
            // A lost disk is listed under the name and address of the store's new disk.
            if (index >= 0 && !store.path("state").asText().equals(StoreState.LOST.word()) && selected.test(store)) {
                urls.add(all.get(index));
            }
        }
        return urls;
    }
}
