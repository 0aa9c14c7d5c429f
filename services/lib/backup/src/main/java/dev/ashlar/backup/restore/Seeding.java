package dev.ashlar.backup.restore;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Failures;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.cluster.ReplicaKind;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ErrorCode;

/**
 * The start of a cluster that waits for a restore, from either kind of backup (ADR 011): one store gets the seed, and
 * the coordinators add the other replicas.
 */
final class Seeding {
    private static final long POLL_MS = 100;
    /** A store measures its disk once a minute, so a long copy shows no progress for that long. */
    private static final Duration COPY_PATIENCE = Duration.ofMinutes(2);
    /** Time without a change of the shard map after which the balancer has no further move. */
    private static final Duration MOVE_PATIENCE = Duration.ofSeconds(15);

    private static final int NAMED_SHARDS_MAX = 10;

    /** A further condition on the view of the cluster. */
    @FunctionalInterface
    interface Condition {
        boolean holds(JsonValue view) throws InterruptedException;
    }

    private final ApiClient stores;
    private final Request request;
    private final Duration timeout;

    Seeding(ApiClient stores, Request request, Duration timeout) {
        this.stores = stores;
        this.request = request;
        this.timeout = timeout;
    }

    /** Sends a checkpoint, once. Returns the store's response, unless another restore has begun. */
    Answer send(URI store, InputStream checkpoint) throws InterruptedException {
        try {
            return unlessTaken(stores.upload(store, put(false, Optional.empty()), checkpoint));
        } catch (IOException failed) {
            throw interrupted("the checkpoint's upload to " + store + " failed (" + Failures.reason(failed) + ")");
        }
    }

    /** Sends an empty seed, as {@link #send(URI, InputStream)} does. */
    Answer send(URI store, EmptySeed seed) throws InterruptedException {
        List<Map<String, Object>> keyspaces = seed.keyspaces().stream()
                .map(each -> JsonValue.object(
                        "name",
                        each.name(),
                        "backup",
                        each.restoreId(),
                        "quota_bytes",
                        each.quotaBytes(),
                        "requests_per_s",
                        each.requestsPerS(),
                        "retention",
                        each.retention()))
                .toList();
        String json = JsonValue.line(JsonValue.object("keyspaces", keyspaces));
        try {
            return unlessTaken(stores.once(store, put(true, Optional.of(json.getBytes(StandardCharsets.UTF_8)))));
        } catch (IOException failed) {
            throw interrupted("the request to " + store + " failed (" + Failures.reason(failed) + ")");
        }
    }

    private Call put(boolean isEmpty, Optional<byte[]> body) {
        List<String> query = new ArrayList<>();
        if (isEmpty) {
            query.add("empty=true");
        }
        if (request.isJob()) {
            query.add("mark=" + Paths.encoded(ShardManifest.RESTORE_BEGUN + request.fileName()));
        }
        return new Call(
                "PUT",
                SeedStatus.PATH + (query.isEmpty() ? "" : "?" + String.join("&", query)),
                Map.of("Content-Type", "application/octet-stream"),
                body);
    }

    private Answer unlessTaken(Answer response) {
        if (response.status() == ErrorCode.CONFLICT.status()) {
            throw taken();
        }
        return response;
    }

    /**
     * The failure of a restore whose seed the cluster did not take. It must not advise {@code --resume}, since the unfinished
     * restore is another one. The other restore of a Job may be its own earlier attempt, which the next attempt continues.
     */
    RuntimeException taken() {
        String why = "another restore has begun in this cluster, or the cluster has formed empty. Nothing that this"
                + " command has sent was kept";
        return request.isJob()
                ? interrupted(why)
                : new RefusedException(
                        why + ". " + request.commands().of("status") + " shows whether that restore has ended.");
    }

    /** Waits until a majority of each shard's intended replicas are voters, and then until a condition holds. */
    void awaitMajority(Progress progress, Condition more) throws InterruptedException {
        long progressNanos = System.nanoTime();
        long lastEvidence = -1;
        while (true) {
            SeedStatus status = SeedStatus.of(stores);
            if (status.state() == SeedState.LOST) {
                throw new RefusedException(SeedStatus.LOST);
            }
            JsonValue view = Survey.view(stores);
            IntSummaryStatistics voters = new IntSummaryStatistics();
            view.path("shards").forEach(shard -> voters.accept(voters(shard)));
            boolean hasMajority = status.state() == SeedState.FORMED
                    || (status.state() == SeedState.COPYING
                            && status.replicas() > 0
                            && voters.getMin() > status.replicas() / 2);
            if (hasMajority && voters.getCount() > 0 && more.holds(view)) {
                return;
            }
            long evidence = voters.getSum();
            for (JsonValue store : view.path("stores")) {
                evidence += store.path("data_bytes").asLong() >> 20;
            }
            progressNanos = evidence > lastEvidence ? System.nanoTime() : progressNanos;
            lastEvidence = Math.max(lastEvidence, evidence);
            Duration patience = timeout.plus(status.state() == SeedState.COPYING ? COPY_PATIENCE : Duration.ZERO);
            if (System.nanoTime() - progressNanos > patience.toNanos()) {
                throw interrupted(
                        "a shard lacks its data or a majority of its replicas, and nothing has progressed for "
                                + patience.toSeconds()
                                + " s. The keys stay closed; `ashlar status` and `ashlar events` show why");
            }
            progress.show("copying to the other stores, replicas: " + voters.getSum());
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    /**
     * Waits until the balancer has spread the replicas over the stores, or has stopped moving them. The seeded store
     * begins with all shards, for whose data it may have no room.
     */
    void awaitSpread(Progress progress) throws InterruptedException {
        long movedNanos = System.nanoTime();
        long epoch = -1;
        for (JsonValue view = Survey.view(stores); !isSpread(view); view = Survey.view(stores)) {
            movedNanos = view.path("map_epoch").asLong() > epoch ? System.nanoTime() : movedNanos;
            epoch = Math.max(epoch, view.path("map_epoch").asLong());
            if (System.nanoTime() - movedNanos > MOVE_PATIENCE.toNanos()) {
                return;
            }
            progress.show("spreading the shards over the stores");
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    private static boolean isSpread(JsonValue view) {
        Map<String, Integer> replicas = new HashMap<>();
        view.path("stores").forEach(store -> {
            if (store.path("state").asText().equals("up")) {
                replicas.put(store.path("name").asText(), 0);
            }
        });
        view.path("shards").forEach(shard -> shard.path("replicas")
                .forEach(replica -> replicas.computeIfPresent(storeOf(replica), (_, count) -> count + 1)));
        IntSummaryStatistics counts =
                replicas.values().stream().mapToInt(Integer::intValue).summaryStatistics();
        return replicas.isEmpty() || counts.getMax() - counts.getMin() <= 1;
    }

    /** Names the replicas that the shards still lack; empty if they have all. */
    Optional<String> missingReplicas() throws InterruptedException {
        SeedStatus status = SeedStatus.of(stores);
        return status.state() == SeedState.COPYING
                ? missingReplicas(Survey.view(stores), status.replicas())
                : Optional.empty();
    }

    static Optional<String> missingReplicas(JsonValue view, int wanted) {
        List<String> lines = new ArrayList<>();
        for (JsonValue shard : view.path("shards")) {
            if (voters(shard) < wanted) {
                lines.add("shard " + shard.path("shard").asInt() + " has " + voters(shard) + " of " + wanted
                        + " voters, " + absentees(view, shard));
            }
        }
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        int more = lines.size() - NAMED_SHARDS_MAX;
        return Optional.of("the keys open without all replicas: "
                + String.join("; ", lines.subList(0, Math.min(lines.size(), NAMED_SHARDS_MAX)))
                + (more > 0 ? "; and so do " + more + " more shards" : "")
                + ". The coordinators keep adding them, and `ashlar status` shows the progress");
    }

    /** The stores that are becoming voters of a shard, or else those that could. */
    private static String absentees(JsonValue view, JsonValue shard) {
        List<String> learners = new ArrayList<>();
        List<String> others = new ArrayList<>();
        view.path("stores").forEach(store -> others.add(store.path("name").asText()));
        for (JsonValue replica : shard.path("replicas")) {
            others.removeIf(storeOf(replica)::equals);
            if (!isVoter(replica)) {
                learners.add(storeOf(replica));
            }
        }
        return learners.isEmpty()
                ? "and no replica on "
                        + String.join(", ", others.stream().distinct().toList())
                : "and lacks " + String.join(", ", learners);
    }

    private static int voters(JsonValue shard) {
        int voters = 0;
        for (JsonValue replica : shard.path("replicas")) {
            voters += isVoter(replica) ? 1 : 0;
        }
        return voters;
    }

    private static boolean isVoter(JsonValue replica) {
        return replica.path("kind").asText().equals(ReplicaKind.VOTER.word());
    }

    private static String storeOf(JsonValue replica) {
        return StoreId.parse(replica.path("store").asText()).name();
    }

    /** A failure after which another attempt may succeed. */
    private static AshlarException interrupted(String why) {
        return new AshlarException(ErrorCode.RESTORING.code(), ErrorCode.RESTORING.status(), why + ".");
    }
}
