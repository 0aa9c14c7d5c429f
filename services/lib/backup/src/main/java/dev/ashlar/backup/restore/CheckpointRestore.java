package dev.ashlar.backup.restore;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Failures;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.route.LeaderMap;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ErrorCode;

/**
 * The restore of a checkpoint (ADR 011). A cluster that waits for it is seeded: one store gets the file, the
 * coordinators add the other replicas, and this class opens the keys. For any other use, the file is converted for a
 * {@link Restore}.
 */
final class CheckpointRestore implements Restorer {
    private static final long POLL_MS = 100;
    /** A store measures its disk once a minute, so a long copy shows no progress for that long. */
    private static final Duration COPY_PATIENCE = Duration.ofMinutes(2);

    private final ApiClient stores;
    private final Path file;
    private final Checkpoint backup;
    private final Conversion conversion;
    private final Request request;
    private final Restore.Settings settings;
    private final Consumer<String> notes;
    private final String restoreId;

    private Optional<Restore> converted = Optional.empty();

    CheckpointRestore(
            ApiClient stores,
            Path file,
            Checkpoint backup,
            Conversion conversion,
            Request request,
            Restore.Settings settings,
            Consumer<String> notes) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.conversion = conversion;
        this.request = request;
        this.settings = settings;
        this.notes = notes;
        this.restoreId = CheckpointFile.restoreId(backup.header());
    }

    /** Converts the checkpoint if it cannot seed the cluster, since only its rows show what a restore would do then. */
    @Override
    public Plan.Steps plan() throws IOException, InterruptedException {
        Plan.Steps plan =
                Restore.awaitPlan(() -> SeedPlanner.plan(backup, request, survey()), request, settings, notes);
        if (plan.steps().isEmpty() || !(plan.steps().getFirst() instanceof Step.Convert(String why))) {
            return plan;
        }
        notes.accept("converting the checkpoint into a logical backup, since " + why);
        Path logical = conversion.run(file);
        converted = Optional.of(
                new Restore(stores, logical, Contents.verify(logical, Progress.silent()), request, settings, notes));
        return converted.get().plan();
    }

    private SeedPlanner.Cluster survey() throws InterruptedException {
        SeedStatus status = SeedStatus.of(stores);
        boolean hasShards =
                Set.of(SeedState.COPYING, SeedState.FORMED, SeedState.UNKNOWN).contains(status.state());
        if (!hasShards || !isSeededFromThisFile()) {
            return new SeedPlanner.Cluster(status.state(), status.shards(), SeedPlanner.Seeded.NO, Set.of());
        }
        SeedPlanner.Seeded seeded =
                KeyGate.isClosed(stores) ? SeedPlanner.Seeded.UNFINISHED : SeedPlanner.Seeded.FINISHED;
        return new SeedPlanner.Cluster(status.state(), status.shards(), seeded, Survey.closedKeyspaces(stores));
    }

    private boolean isSeededFromThisFile() throws InterruptedException {
        return new KeyspaceRows(stores, Contents.DEFAULT, OptionalInt.empty())
                .restoreId()
                .equals(restoreId);
    }

    @Override
    public Restore.Result run(Plan.Steps plan, Progress progress) throws IOException, InterruptedException {
        if (converted.isPresent()) {
            return converted.get().run(plan, progress);
        }
        for (Step step : plan.steps()) {
            switch (step) {
                case Step.SendSeed _ -> send(progress);
                case Step.AwaitReplicas _ -> awaitReplicas(progress);
                case Step.Open(String name) -> open(name);
                case Step.OpenKeys _ -> KeyGate.open(stores);
                default -> throw new IllegalStateException("a seeding cannot " + step.text());
            }
        }
        progress.done();
        return new Restore.Result(backup.keys(), 0, backup.etcdKeys(), List.of(), true);
    }

    private void send(Progress progress) throws IOException, InterruptedException {
        URI store = SeedStatus.of(stores).store();
        String mark = request.isJob() ? "?mark=" + Paths.encoded(Contents.RESTORE_BEGUN + file.getFileName()) : "";
        Call call = new Call(
                "PUT", SeedStatus.PATH + mark, Map.of("Content-Type", "application/octet-stream"), Optional.empty());
        notes.accept("seeding the cluster through " + store);
        progress.expect("sending", Files.size(file));
        Answer response;
        try (InputStream in = Files.newInputStream(file)) {
            try {
                response = stores.upload(store, call, progress.counting(in));
            } catch (IOException failed) {
                throw interrupted("the checkpoint's upload to " + store + " failed (" + Failures.reason(failed) + ")");
            }
        }
        if (response.status() == 400) {
            throw new RefusedException(Problem.of(response).getMessage());
        }
        if (response.status() == 409) {
            throw interrupted("another restore has begun");
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        progress.add(backup.allKeys(), 0);
    }

    private void awaitReplicas(Progress progress) throws InterruptedException {
        long progressNanos = System.nanoTime();
        long lastEvidence = -1;
        while (true) {
            SeedState state = SeedStatus.of(stores).state();
            if (state == SeedState.LOST) {
                throw new RefusedException(SeedStatus.LOST);
            }
            // An empty keyspace would accept the step that opens it, too.
            if (state == SeedState.FORMED && !isSeededFromThisFile()) {
                throw interrupted("the cluster has formed without this checkpoint");
            }
            JsonValue view = JsonValue.of(stores.ask(Call.get("/v1/cluster")));
            if (state == SeedState.FORMED && isEveryShardSeeded(view)) {
                return;
            }
            long voters = LeaderMap.parse(view).voters(view).values().stream()
                    .mapToLong(List::size)
                    .sum();
            long evidence = voters;
            for (JsonValue store : view.path("stores")) {
                evidence += store.path("data_bytes").asLong() >> 20;
            }
            progressNanos = evidence > lastEvidence ? System.nanoTime() : progressNanos;
            lastEvidence = Math.max(lastEvidence, evidence);
            Duration patience = settings.timeout().plus(state == SeedState.COPYING ? COPY_PATIENCE : Duration.ZERO);
            if (System.nanoTime() - progressNanos > patience.toNanos()) {
                throw interrupted(
                        "a shard lacks its data or its replicas, and nothing has progressed for " + patience.toSeconds()
                                + " s. The keys stay closed; `ashlar status` and `ashlar events` show why");
            }
            progress.show("copying to the other stores, replicas: " + voters);
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    /** Only a shard that began from its seed has a revision above the saved one. */
    private boolean isEveryShardSeeded(JsonValue view) {
        int seeded = 0;
        for (JsonValue shard : view.path("shards")) {
            long saved = backup.shards().get(shard.path("shard").asInt()).revision();
            seeded += shard.path("revision").asLong() > saved ? 1 : 0;
        }
        return seeded == backup.shards().size();
    }

    private void open(String name) throws IOException, InterruptedException {
        try {
            new KeyspaceWriter(new KeyspaceRows(stores, name, OptionalInt.empty()), restoreId).open();
        } catch (KeyspaceRows.DeletedException deleted) {
            notes.accept(deleted.getMessage());
        }
    }

    /** A failure after which another attempt may succeed. */
    private static AshlarException interrupted(String why) {
        return new AshlarException(ErrorCode.RESTORING.code(), ErrorCode.RESTORING.status(), why + ".");
    }
}
