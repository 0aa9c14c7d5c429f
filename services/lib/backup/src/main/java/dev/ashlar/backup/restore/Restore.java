package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;

/**
 * The restore of a backup of either kind, or of a part of it.
 *
 * <ol>
 *   <li>{@link #plan}: a {@link Survey} reads the state of the cluster, and the {@link Planner} decides.
 *   <li>{@link #run} executes the steps. It overwrites nothing, so the next plan can continue after an interruption.
 * </ol>
 *
 * <p>A failed request is an {@code AshlarException}. An object runs one plan, on one thread.
 */
public final class Restore {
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
    private final Request request;
    private final Settings settings;
    private final Seeding seeding;
    private final Tally tally;
    /** Numbers of the keyspaces whose limits were set. */
    private final Map<String, OptionalInt> numbers = new HashMap<>();

    /** The keyspaces that this attempt fills and opens. */
    private final Map<String, KeyspaceWriter> closed = new HashMap<>();

    private final Deque<Step> pending = new ArrayDeque<>();
    /** The conversion of a checkpoint replaces the file and the backup. */
    private Path file;

    private Backup backup;
    /** Present while the backup is a checkpoint. */
    private Optional<CheckpointWriter> checkpoint;
    /** Revision of shard 0 when its keys were closed. */
    private OptionalLong closedAt = OptionalLong.empty();

    private boolean hasWrittenKv;
    private boolean hasBegun;
    private boolean isSeeded;
    private boolean hasOpenedKeys;

    /**
     * @param conversion used if the backup is a checkpoint that cannot seed the cluster
     * @param notes receives what the user should know about a restore that succeeds
     */
    public Restore(
            ApiClient stores,
            Path file,
            Backup backup,
            Conversion conversion,
            Request request,
            Settings settings,
            Consumer<String> notes) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.request = request;
        this.settings = settings;
        this.seeding = new Seeding(stores, request, settings.timeout());
        this.tally = new Tally(notes);
        this.checkpoint = backup instanceof Checkpoint saved
                ? Optional.of(new CheckpointWriter(stores, file, saved, conversion, tally))
                : Optional.empty();
    }

    /**
     * Plans the restore, and changes nothing in the cluster.
     *
     * @throws RefusedException if the restore cannot begin. A Job whose next attempt may succeed gets an IOException
     */
    public Plan.Steps plan() throws IOException, InterruptedException {
        return awaitPlan(request, false);
    }

    /** Executes the steps that {@link #plan} has returned. */
    public Result run(Plan.Steps plan, Progress progress) throws IOException, InterruptedException {
        follow(plan);
        while (!pending.isEmpty()) {
            try {
                execute(pending.remove(), progress);
            } catch (KeyspaceRows.DeletedException deleted) {
                // The other keyspaces of a seed are complete, and the last step reports this one.
                if (checkpoint.isEmpty()) {
                    boolean isUnfinished = isSeeded || pending.contains(new Step.OpenKeys());
                    throw new RefusedException(deleted.getMessage() + ". Restore it again with "
                            + (isUnfinished ? request.resumeCommand() : request.command()) + ".");
                }
                closed.remove(deleted.keyspace);
            }
        }
        progress.done();
        if (checkpoint.isPresent()) {
            tally.created = backup.keys();
            tally.etcdKeys += backup.etcdKeys();
            hasWrittenKv = true;
        }
        if (request.isJob() || hasOpenedKeys) {
            RestoreRecord.end(stores, request, backup, hasWrittenKv, tally.result(), tally.notes);
        }
        return tally.result();
    }

    /**
     * Whether the cluster is known to have begun this restore. Until then {@code --resume} is no advice, since the
     * unfinished restore may be another one.
     */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Plans until there are steps. */
    private Plan.Steps awaitPlan(Request planned, boolean isFirstAttempt) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
        String noted = "";
        while (true) {
            Target target = new Survey(stores, file, planned).read(backup);
            hasBegun = checkpoint.isPresent() ? target.seed().isOwn() : planned.resumes();
            switch (Planner.plan(backup, planned, target, isFirstAttempt)) {
                case Plan.Steps steps -> {
                    steps.notes().forEach(tally.notes);
                    return steps;
                }
                case Plan.Convert(String why) -> {
                    return convert(why);
                }
                case Plan.Refusal(String why) -> throw new RefusedException(why);
                case Plan.Wait(String why, String cause) -> {
                    if (System.nanoTime() - deadlineNanos >= 0) {
                        if (request.isJob()) {
                            throw new IOException(why);
                        }
                        throw new RefusedException(why);
                    }
                    if (!cause.equals(noted)) {
                        tally.notes.accept("waiting, since " + cause);
                        noted = cause;
                    }
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        }
    }

    /** Converts the checkpoint, and returns the plan for the logical backup. */
    private Plan.Steps convert(String why) throws IOException, InterruptedException {
        tally.notes.accept("converting the checkpoint into a logical backup, since " + why);
        file = checkpoint.orElseThrow().converted();
        backup = Contents.verify(file, Progress.silent());
        checkpoint = Optional.empty();
        return plan();
    }

    /** Replaces the steps that are left. */
    private void follow(Plan.Steps plan) {
        tally.conflicts.addAll(plan.conflicts());
        pending.clear();
        pending.addAll(plan.steps());
    }

    private void execute(Step step, Progress progress) throws IOException, InterruptedException {
        switch (step) {
            case Step.FormClosed form -> follow(formClosed(form, progress));
            case Step.SendSeed send -> {
                if (!checkpoint.orElseThrow().send(seeding, send.store(), progress)) {
                    follow(convert("the store had no room for all its shards"));
                }
            }
            case Step.AwaitReplicas _ -> awaitReplicas(progress, _ -> true);
            case Step.SetLimits limits -> setLimits(limits);
            case Step.Close close -> close(close);
            case Step.RaiseRevisions(boolean isRepeated) -> raiseRevisions(isRepeated);
            case Step.MarkBegun _ -> RestoreRecord.begin(stores, request);
            case Step.CloseKeys _ -> closeKeys();
            case Step.WriteAll write -> writeAll(write, progress);
            case Step.LookUpKeys(Optional<String> remedy) -> lookUpKeys(remedy, progress);
            case Step.WriteKeyspace write -> writeKeyspace(write, progress);
            case Step.WritePrefix write ->
                new PrefixWriter(stores, write, tally, progress)
                        .write(new SavedKeyspace(file, logical(), write.only().source()), settings.timeout());
            case Step.Count(String keyspace) -> count(keyspace, progress);
            case Step.Open(String keyspace) -> open(keyspace);
            case Step.OpenKeys _ -> openKeys();
        }
    }

    /** The backup, in a step that the planner gives to no checkpoint. */
    private Contents logical() {
        return (Contents) backup;
    }

    /** Forms a waiting cluster from an empty seed, and returns the plan that fills it. */
    private Plan.Steps formClosed(Step.FormClosed step, Progress progress) throws IOException, InterruptedException {
        Answer response = seeding.send(step.store(), step.seed());
        if (!response.ok()) {
            throw Problem.of(response);
        }
        awaitReplicas(progress, _ -> {
            checkSeed(step.seed().keyspaces().getFirst().name(), step.seed().restoreId());
            return true;
        });
        return awaitPlan(request.resuming(), true);
    }

    private void awaitReplicas(Progress progress, Seeding.Condition more) throws InterruptedException {
        if (checkpoint.isPresent()) {
            CheckpointWriter seed = checkpoint.get();
            seeding.awaitMajority(progress, view -> {
                checkSeed(Contents.DEFAULT, seed.restoreId);
                return seed.isEveryShardSeeded(view);
            });
            seed.bindKeyspaces();
        } else {
            seeding.awaitMajority(progress, more);
            seeding.awaitSpread(progress);
        }
        isSeeded = true;
    }

    /** Fails unless the cluster began from this restore's seed. An empty keyspace would accept the later steps too. */
    private void checkSeed(String keyspace, String restoreId) throws InterruptedException {
        if (!new KeyspaceRows(stores, keyspace, OptionalInt.empty()).restoreId().equals(restoreId)) {
            throw seeding.taken();
        }
        hasBegun = true;
    }

    private void setLimits(Step.SetLimits step) throws InterruptedException {
        String path = "/v1/keyspaces/" + step.keyspace() + "?quota_bytes=" + step.quotaBytes() + "&requests_per_s="
                + step.requestsPerS();
        String retention = step.retention().isEmpty() ? "none" : Paths.encoded(step.retention());
        Answer response;
        try {
            response = stores.ask(new Call("PUT", path + "&retention=" + retention, Map.of(), Optional.empty()));
        } catch (AshlarException refused) {
            // A store of 0.7.0 gives a new keyspace no retention either.
            if (!step.retention().isEmpty() || !refused.detail().contains("parameter 'retention' is unknown")) {
                throw refused;
            }
            response = stores.ask(new Call("PUT", path, Map.of(), Optional.empty()));
        }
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
        Answer response = raise(logical().restoredAbove());
        // A shard with a long history cannot jump again, but it confirms a revision that it has passed.
        if (response.ok()
                || (isRepeated && raise(logical().restoredAboveAtLeast()).ok())) {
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
        Contents saved = logical();
        Optional<Set<String>> existing =
                step.fillsKeyTable() && saved.sharesKeys() && endWatches() ? KeyGate.list(stores) : Optional.empty();
        try (KeyWriter keys = KeyWriter.ofCluster(stores, settings.timeout(), progress);
                RowWriter rows = new RowWriter(settings.sortDirectory(), progress)) {
            new ClusterWriter(file, saved, request, step, closed, keys, rows, tally).write(existing, progress);
        }
        hasWrittenKv = true;
    }

    /**
     * A row adds no event to the history, so a client that has listed the keys before they were closed must list again. A jump
     * of the revision ends its watch. Returns false if the shard cannot jump.
     */
    private boolean endWatches() throws InterruptedException {
        return closedAt.isPresent()
                && raise(Math.max(logical().restoredAbove(), closedAt.getAsLong() + REVISIONS_AHEAD))
                        .ok();
    }

    /** Keys with a ttl or a lease may have expired, so they never count as missing. */
    private void lookUpKeys(Optional<String> remedy, Progress progress) throws IOException, InterruptedException {
        Contents saved = logical();
        boolean reportsMissing = remedy.isPresent();
        Set<String> leased = reportsMissing && saved.sharesKeys() ? ClusterWriter.leasedKeys(file, saved) : Set.of();
        progress.expect("checking", saved.keyBytes());
        try (KeyWriter keys = KeyWriter.ofCluster(stores, settings.timeout(), progress)) {
            saved.read(file, (item, _) -> {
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
        Contents saved = logical();
        progress.expect("writing", saved.rowBytes(step.source()));
        try (RowWriter rows = new RowWriter(settings.sortDirectory(), progress)) {
            new SavedKeyspace(file, saved, step.source())
                    .read((row, ttlMs) -> rows.addWithTtl(closed.get(step.keyspace()), row, ttlMs, tally));
            rows.flush();
        }
    }

    private void count(String name, Progress progress) throws IOException, InterruptedException {
        checkpoint.ifPresent(seed -> closed.put(name, seed.keyspace(name)));
        KeyspaceRows.Count found = closed.get(name).count(progress);
        if (checkpoint.isEmpty()) {
            closed.get(name).check(found, request);
            // Keys that only /v1/kv has written are in the other figures, although default has them too.
            long savedMax =
                    hasWrittenKv && name.equals(Contents.DEFAULT) ? logical().keysOfDefault() : Long.MAX_VALUE;
            tally.etcdKeys += Math.min(savedMax, found.keys());
        } else if (found.restoreId().equals(checkpoint.get().restoreId)) {
            checkpoint.get().check(name, found, request);
        } else {
            throw new KeyspaceRows.DeletedException(name);
        }
    }

    /** A keyspace of a seed may have been deleted since. */
    private void open(String name) throws IOException, InterruptedException {
        if (closed.containsKey(name)) {
            closed.get(name).open();
        }
    }

    private void openKeys() throws InterruptedException {
        if (checkpoint.isPresent()) {
            checkpoint.get().reportDeleted(closed.keySet(), request.commands());
        }
        if (isSeeded) {
            seeding.missingReplicas().ifPresent(tally.notes);
        }
        KeyGate.open(stores);
        hasOpenedKeys = true;
    }
}
