package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ErrorCode;

/**
 * The restore of a verified logical backup, or of a part of it.
 *
 * <ol>
 *   <li>{@link #plan}: a {@link Survey} reads the state of the cluster, and the {@link Planner} decides.
 *   <li>{@link Prepared#run} executes the steps. It overwrites nothing, so the next plan can continue after an interruption.
 * </ol>
 *
 * <p>A failed request is an {@code AshlarException}. An object runs one plan, on one thread.
 */
public final class Restore implements Restorer {
    /** More revisions than locks and expiries take between two requests. */
    private static final long REVISIONS_AHEAD = 10_000;

    /**
     * @param timeout how long the restore waits for the cluster, and retries a key while its shard is unavailable
     * @param sortDirectory where large values may be sorted in a temporary file
     */
    public record Settings(Duration timeout, Optional<Path> sortDirectory) {}

    /**
     * @param created keys of {@code /v1/kv}, or of a prefix, that were created
     * @param present such keys that the cluster had
     * @param etcdKeys keys of the keyspaces that were restored
     * @param conflicts what was not restored, and why
     */
    public record Result(long created, long present, long etcdKeys, List<String> conflicts) {}

    private final ApiClient stores;
    private final Path file;
    private final Contents backup;
    private final Request request;
    private final Settings settings;
    private final Seeding seeding;
    private final Tally tally;
    /** Numbers of the keyspaces whose limits were set. */
    private final Map<String, OptionalInt> numbers = new HashMap<>();

    private final Map<String, KeyspaceWriter> closed = new HashMap<>();
    /** Revision of shard 0 when its keys were closed. */
    private OptionalLong closedAt = OptionalLong.empty();

    private boolean hasWrittenKv;
    private boolean hasBegun;
    private boolean isSeeded;
    private boolean hasOpenedKeys;

    /** @param notes receives what the user should know about a restore that succeeds */
    public Restore(
            ApiClient stores, Path file, Contents backup, Request request, Settings settings, Consumer<String> notes) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.request = request;
        this.settings = settings;
        this.seeding = new Seeding(stores, request, settings.timeout());
        this.tally = new Tally(notes);
        this.hasBegun = request.resumes();
    }

    @Override
    public Prepared plan() throws IOException, InterruptedException {
        Plan.Steps<Step.Logical> plan = awaitPlan(this::planOnce, request, settings, tally.notes);
        return new Prepared(plan.steps(), plan.conflicts(), progress -> run(plan, progress));
    }

    private Plan<Step.Logical> planOnce() throws IOException, InterruptedException {
        // Only the administrator of the whole cluster may ask about its seed.
        boolean resumesCluster = request.resumes() && request.only().isEmpty() && !backup.isSnapshotOfNamedKeyspace();
        SeedState seeded = resumesCluster ? SeedStatus.of(stores).state() : SeedState.UNKNOWN;
        if (seeded == SeedState.LOST) {
            return new Plan.Refusal<>(SeedStatus.LOST);
        }
        Survey survey = new Survey(stores, file, backup, request);
        Target target = survey.read();
        if (target.shards() == 0) {
            return planWithoutShards(survey, target);
        }
        Plan<Step.Logical> plan = Planner.plan(backup, request, target);
        if (request.resumes() && isOfOneKeyspace(target.shards())) {
            EmptySeed seed = EmptySeedPlanner.seed(backup, request, target.shards());
            return isClosedBy(seed) ? afterReplicas(EmptySeedPlanner.openingTheRest(plan, seed)) : plan;
        }
        return target.isClosed() && seeded != SeedState.UNKNOWN ? afterReplicas(plan) : plan;
    }

    private boolean isOfOneKeyspace(int shards) {
        return request.keyspace(backup, shards)
                .filter(one -> one.prefix().isEmpty())
                .isPresent();
    }

    /** Whether the keys are still closed by the seed of one keyspace's restore. A token for that keyspace cannot tell. */
    private boolean isClosedBy(EmptySeed seed) throws InterruptedException {
        try {
            String restoreId = new KeyspaceRows(stores, Contents.DEFAULT, OptionalInt.empty()).restoreId();
            return restoreId.equals(seed.keyspaces().getLast().restoreId()) && KeyGate.isClosed(stores);
        } catch (AshlarException refused) {
            if (refused.status() != ErrorCode.FORBIDDEN.status()) {
                throw refused;
            }
            return false;
        }
    }

    private static Plan<Step.Logical> afterReplicas(Plan<Step.Logical> plan) {
        return plan instanceof Plan.Steps(List<Step.Logical> steps, List<String> notes, List<String> conflicts)
                ? new Plan.Steps<>(
                        Stream.concat(Stream.of(new Step.AwaitReplicas()), steps.stream())
                                .toList(),
                        notes,
                        conflicts)
                : plan;
    }

    private Plan<Step.Logical> planWithoutShards(Survey survey, Target target)
            throws IOException, InterruptedException {
        SeedStatus seed = SeedStatus.of(stores);
        if (seed.state() != SeedState.WAITING) {
            return seed.state() == SeedState.FORMING
                    ? SeedStatus.awaitForming(stores)
                    : Planner.plan(backup, request, target);
        }
        // A formed cluster can no longer be seeded, so a restore that would be refused must not form it.
        return Planner.plan(backup, request, survey.ofEmptyCluster(seed.shards()))
                        instanceof Plan.Refusal<Step.Logical> refusal
                ? refusal
                : new Plan.Steps<>(List.of(new Step.FormClosed()), List.of(), List.of());
    }

    @FunctionalInterface
    interface Planning<S extends Step> {
        Plan<S> plan() throws IOException, InterruptedException;
    }

    /** Plans until there are steps. */
    static <S extends Step> Plan.Steps<S> awaitPlan(
            Planning<S> planning, Request request, Settings settings, Consumer<String> notes)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
        String noted = "";
        while (true) {
            switch (planning.plan()) {
                case Plan.Steps<S> steps -> {
                    steps.notes().forEach(notes);
                    return steps;
                }
                case Plan.Refusal(String why) -> throw new RefusedException(why);
                case Plan.Wait<S> wait -> {
                    if (System.nanoTime() - deadlineNanos >= 0) {
                        if (request.isJob()) {
                            throw new IOException(wait.why());
                        }
                        throw new RefusedException(wait.why());
                    }
                    String cause = wait.cause();
                    if (!cause.equals(noted)) {
                        notes.accept("waiting, since " + cause);
                        noted = cause;
                    }
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        }
    }

    /** Forms a waiting cluster from an empty seed, and returns the plan that fills it. */
    private Plan.Steps<Step.Logical> formClosed(Progress progress) throws IOException, InterruptedException {
        SeedStatus status = SeedStatus.of(stores);
        EmptySeed seed = EmptySeedPlanner.seed(backup, request, status.shards());
        Answer response = seeding.send(status.store(), seed);
        if (!response.ok()) {
            throw Problem.of(response);
        }
        KeyspaceRows first =
                new KeyspaceRows(stores, seed.keyspaces().getFirst().name(), OptionalInt.empty());
        awaitReplicas(progress, _ -> {
            if (!first.restoreId().equals(seed.restoreId())) {
                throw seeding.taken();
            }
            hasBegun = true;
            return true;
        });
        Survey survey = new Survey(stores, file, backup, request.resuming());
        Planning<Step.Logical> filling = () -> {
            Plan<Step.Logical> plan = Planner.afterEmptySeed(backup, request, survey.read());
            return isOfOneKeyspace(status.shards()) ? EmptySeedPlanner.openingTheRest(plan, seed) : plan;
        };
        return awaitPlan(filling, request, settings, tally.notes);
    }

    private void awaitReplicas(Progress progress, Seeding.Condition more) throws InterruptedException {
        seeding.awaitMajority(progress, more);
        seeding.awaitSpread(progress);
        isSeeded = true;
    }

    private Result run(Plan.Steps<Step.Logical> plan, Progress progress) throws IOException, InterruptedException {
        try {
            runSteps(plan, progress);
        } catch (KeyspaceRows.DeletedException deleted) {
            boolean isUnfinished = isSeeded || plan.steps().contains(new Step.OpenKeys());
            throw new RefusedException(deleted.getMessage() + ". Restore it again with "
                    + (isUnfinished ? request.resumeCommand() : request.command()) + ".");
        }
        progress.done();
        if (request.isJob() || hasOpenedKeys) {
            RestoreRecord.end(stores, request, backup, hasWrittenKv, tally.result(), tally.notes);
        }
        return tally.result();
    }

    @Override
    public boolean hasBegun() {
        return hasBegun;
    }

    private void runSteps(Plan.Steps<Step.Logical> plan, Progress progress) throws IOException, InterruptedException {
        tally.conflicts.addAll(plan.conflicts());
        for (Step.Logical step : plan.steps()) {
            run(step, progress);
        }
    }

    private void run(Step.Logical step, Progress progress) throws IOException, InterruptedException {
        switch (step) {
            case Step.SetLimits limits -> setLimits(limits);
            case Step.Close close -> close(close);
            case Step.RaiseRevisions(boolean isRepeated) -> raiseRevisions(isRepeated);
            case Step.MarkBegun _ -> RestoreRecord.begin(stores, request);
            case Step.AwaitReplicas _ -> awaitReplicas(progress, _ -> true);
            case Step.CloseKeys _ -> closeKeys();
            case Step.WriteAll write -> writeAll(write, progress);
            case Step.LookUpKeys(Optional<String> remedy) -> lookUpKeys(remedy, progress);
            case Step.WriteKeyspace write -> writeKeyspace(write, progress);
            case Step.WritePrefix write ->
                new PrefixWriter(stores, write, tally, progress)
                        .write(new SavedKeyspace(file, backup, write.only().source()), settings.timeout());
            case Step.Count(String keyspace) -> count(keyspace, progress);
            case Step.Open(String keyspace) -> closed.get(keyspace).open();
            case Step.OpenKeys _ -> openKeys();
            case Step.FormClosed _ -> runSteps(formClosed(progress), progress);
        }
    }

    private void openKeys() throws InterruptedException {
        if (isSeeded) {
            seeding.missingReplicas().ifPresent(tally.notes);
        }
        KeyGate.open(stores);
        hasOpenedKeys = true;
    }

    private void setLimits(Step.SetLimits step) throws InterruptedException {
        String path = "/v1/keyspaces/" + step.keyspace() + "?quota_bytes=" + step.quotaBytes() + "&requests_per_s="
                + step.requestsPerS();
        Answer response = stores.ask(new Call("PUT", path, Map.of(), Optional.empty()));
        numbers.put(step.keyspace(), KeyspaceRows.numberIn(JsonValue.of(response)));
    }

    private void close(Step.Close step) throws InterruptedException {
        KeyspaceRows rows =
                new KeyspaceRows(stores, step.keyspace(), numbers.getOrDefault(step.keyspace(), step.number()));
        rows.begin(step.restoreId(), step.endsLeases());
        hasBegun = true;
        closed.put(step.keyspace(), new KeyspaceWriter(rows, step.restoreId()));
    }

    /** ETags and fencing tokens of the lost cluster must not repeat. */
    private void raiseRevisions(boolean isRepeated) throws InterruptedException {
        Answer response = raise(backup.restoredAbove());
        // A shard with a long history cannot jump again, but it confirms a revision that it has passed.
        if (response.ok() || (isRepeated && raise(backup.restoredAboveAtLeast()).ok())) {
            return;
        }
        tally.notes.accept(
                request.only().isPresent()
                        ? "ETags continue from this cluster's revision, and may repeat those of another cluster"
                        : "revisions (ETags) and fencing tokens start over, so clients must read again before they compare: "
                                + Problem.of(response).getMessage());
    }

    private Answer raise(long revision) throws InterruptedException {
        Answer response = stores.send(new Call("POST", "/v1/revision?above=" + revision, Map.of(), Optional.empty()));
        if (response.status() == 404 || response.status() == 429 || response.status() >= 500) {
            throw Problem.of(response);
        }
        return response;
    }

    private void closeKeys() throws InterruptedException {
        closedAt = KeyGate.close(stores, request.resumes());
        hasBegun = true;
    }

    private void writeAll(Step.WriteAll step, Progress progress) throws IOException, InterruptedException {
        Optional<Set<String>> existing =
                step.fillsKeyTable() && backup.sharesKeys() && endWatches() ? KeyGate.list(stores) : Optional.empty();
        try (KeyWriter keys = KeyWriter.ofCluster(stores, settings.timeout(), progress);
                RowWriter rows = new RowWriter(settings.sortDirectory(), progress)) {
            new ClusterWriter(file, backup, request, step, closed, keys, rows).write(existing, tally, progress);
        }
        hasWrittenKv = true;
    }

    /**
     * A row adds no event to the history, so a client that has listed the keys before they were closed must list again. A jump
     * of the revision ends its watch. Returns false if the shard cannot jump.
     */
    private boolean endWatches() throws InterruptedException {
        return closedAt.isPresent()
                && raise(Math.max(backup.restoredAbove(), closedAt.getAsLong() + REVISIONS_AHEAD))
                        .ok();
    }

    /** Keys with a ttl or a lease may have expired, so they never count as missing. */
    private void lookUpKeys(Optional<String> remedy, Progress progress) throws IOException, InterruptedException {
        boolean reportsMissing = remedy.isPresent();
        Set<String> leased = reportsMissing && backup.sharesKeys() ? ClusterWriter.leasedKeys(file, backup) : Set.of();
        progress.expect("checking", backup.keyBytes());
        try (KeyWriter keys = KeyWriter.ofCluster(stores, settings.timeout(), progress)) {
            backup.read(file, (item, _) -> {
                if (request.takes(item) && !(reportsMissing && item.ttlMs() > 0) && !leased.contains(item.key())) {
                    keys.lookUp(item);
                }
            });
            keys.finish();
            tally.present = keys.present();
            if (reportsMissing && keys.absent() > 0) {
                throw new RefusedException("no restore is unfinished, and the cluster lacks " + keys.absent()
                        + " keys of this backup; nothing was changed. Unless clients have deleted them on purpose,"
                        + " bring them back with " + remedy.get() + ".");
            }
        }
    }

    private void writeKeyspace(Step.WriteKeyspace step, Progress progress) throws IOException, InterruptedException {
        progress.expect("writing", backup.rowBytes(step.source()));
        try (RowWriter rows = new RowWriter(settings.sortDirectory(), progress)) {
            new SavedKeyspace(file, backup, step.source()).read((row, ttlMs) -> {
                if (ttlMs > 0) {
                    tally.lose(row, Tally.NO_TTL);
                } else {
                    rows.add(closed.get(step.keyspace()), row, 0);
                }
            });
            rows.flush();
        }
    }

    private void count(String name, Progress progress) throws IOException, InterruptedException {
        long counted = closed.get(name).count(request, progress);
        // Keys that only /v1/kv has written are in the other figures, although default has them too.
        long savedMax = hasWrittenKv && name.equals(Contents.DEFAULT) ? backup.keysOfDefault() : Long.MAX_VALUE;
        tally.etcdKeys += Math.min(savedMax, counted);
    }
}
