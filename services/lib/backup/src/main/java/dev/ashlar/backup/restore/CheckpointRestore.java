package dev.ashlar.backup.restore;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ErrorCode;

/**
 * The restore of a checkpoint (ADR 011). A cluster that waits for it gets the file as its {@link Seeding seed}, and this
 * class counts and opens the keys. For any other use, the file is converted for a {@link Restore}.
 */
final class CheckpointRestore implements Restorer {
    private final ApiClient stores;
    private final Path file;
    private final Checkpoint backup;
    private final Conversion conversion;
    private final Request request;
    private final Restore.Settings settings;
    private final Consumer<String> notes;
    private final String restoreId;
    private final Seeding seeding;
    /** The keyspaces that were counted, bound to their numbers. */
    private final Map<String, KeyspaceRows> counted = new HashMap<>();
    /** The keyspaces that somebody has deleted since the seeding. */
    private final Set<String> deleted = new TreeSet<>();

    private Optional<Restore> converted = Optional.empty();
    private Optional<Path> logicalFile = Optional.empty();
    /** The store for whose free space the seeding was planned. */
    private URI seededStore;
    /** Revision of the staged seed; empty unless this object has sent it to a store. */
    private OptionalLong seedRevision = OptionalLong.empty();

    private Map<String, Target.Listed> listed = Map.of();
    private boolean hasBegun;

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
        this.seeding = new Seeding(stores, request, settings.timeout());
    }

    /** Converts the checkpoint if it cannot seed the cluster, since only its rows show what a restore would do then. */
    @Override
    public Prepared plan() throws IOException, InterruptedException {
        Plan.Steps<Step.OfCheckpoint> plan = Restore.awaitPlan(this::planOnce, request, settings, notes);
        return !plan.steps().isEmpty() && plan.steps().getFirst() instanceof Step.Convert(String why)
                ? convert(why)
                : new Prepared(plan.steps(), plan.conflicts(), progress -> run(plan, progress));
    }

    private Plan<Step.OfCheckpoint> planOnce() throws IOException, InterruptedException {
        SeedStatus status = SeedStatus.of(stores);
        seededStore = status.store();
        return status.state() == SeedState.FORMING
                ? SeedStatus.awaitForming(stores)
                : SeedPlanner.plan(backup, request, survey(status));
    }

    private SeedPlanner.Cluster survey(SeedStatus status) throws IOException, InterruptedException {
        boolean hasShards =
                Set.of(SeedState.COPYING, SeedState.FORMED, SeedState.UNKNOWN).contains(status.state());
        if (!hasShards || !isSeededFromThisFile()) {
            long missingBytes =
                    Math.max(0, Files.size(file) - status.freeBytes().orElse(Long.MAX_VALUE));
            return new SeedPlanner.Cluster(
                    status.state(), status.shards(), SeedPlanner.Seeded.NO, Set.of(), missingBytes);
        }
        hasBegun = true;
        SeedPlanner.Seeded seeded =
                KeyGate.isClosed(stores) ? SeedPlanner.Seeded.UNFINISHED : SeedPlanner.Seeded.FINISHED;
        return new SeedPlanner.Cluster(status.state(), status.shards(), seeded, Survey.closedKeyspaces(stores), 0);
    }

    private boolean isSeededFromThisFile() throws InterruptedException {
        return rows(Contents.DEFAULT).restoreId().equals(restoreId);
    }

    private KeyspaceRows rows(String name) {
        return new KeyspaceRows(
                stores, name, listed.getOrDefault(name, Target.Listed.UNKNOWN).number());
    }

    private Prepared convert(String why) throws IOException, InterruptedException {
        notes.accept("converting the checkpoint into a logical backup, since " + why);
        Contents logical = logical();
        converted = Optional.of(new Restore(stores, logicalFile.orElseThrow(), logical, request, settings, notes));
        return converted.get().plan();
    }

    private Contents logical() throws IOException, InterruptedException {
        if (logicalFile.isEmpty()) {
            logicalFile = Optional.of(conversion.run(file));
        }
        return Contents.verify(logicalFile.get(), Progress.silent());
    }

    private Restore.Result run(Plan.Steps<Step.OfCheckpoint> plan, Progress progress)
            throws IOException, InterruptedException {
        for (Step.OfCheckpoint step : plan.steps()) {
            switch (step) {
                case Step.SendSeed _ -> {
                    if (!send(progress)) {
                        return convert("the store had no room for all its shards")
                                .run(progress);
                    }
                }
                case Step.AwaitReplicas _ -> awaitReplicas(progress);
                case Step.Count(String name) -> count(name, progress);
                case Step.Open(String name) -> open(name);
                case Step.OpenKeys _ -> openKeys();
                case Step.Convert(String why) -> {
                    return convert(why).run(progress);
                }
            }
        }
        progress.done();
        Map<String, Long> saved = backup.shards().getFirst().keyspaces();
        Restore.Result result = new Restore.Result(
                backup.keys(),
                0,
                backup.etcdKeys() - deleted.stream().mapToLong(saved::get).sum(),
                deleted.stream().map(this::wasDeleted).toList());
        RestoreRecord.end(stores, request, backup, true, result, notes);
        return result;
    }

    private String wasDeleted(String name) {
        return "the keyspace " + name + " was deleted during the restore. Restore it again with "
                + request.commands().restore(Request.Selection.whole(name, name), false);
    }

    @Override
    public boolean hasBegun() {
        return converted.map(Restore::hasBegun).orElse(hasBegun);
    }

    /** Returns false if the store has run out of space. The cluster then still waits. */
    private boolean send(Progress progress) throws IOException, InterruptedException {
        notes.accept("seeding the cluster through " + seededStore);
        progress.expect("sending", Files.size(file));
        Answer response;
        try (InputStream in = Files.newInputStream(file)) {
            response = seeding.send(seededStore, progress.counting(in));
        }
        if (response.status() == 400) {
            throw new RefusedException(Problem.of(response).getMessage());
        }
        if (!response.ok()) {
            if (Problem.of(response).code().equals(ErrorCode.DISK_FULL.code())) {
                return false;
            }
            throw Problem.of(response);
        }
        seedRevision = OptionalLong.of(JsonValue.of(response).path("revision").asLong());
        progress.add(backup.allKeys(), 0);
        return true;
    }

    private void awaitReplicas(Progress progress) throws InterruptedException {
        seeding.awaitMajority(progress, view -> {
            // An empty keyspace would accept the step that opens it, too.
            if (!isSeededFromThisFile()) {
                throw seeding.taken();
            }
            hasBegun = true;
            return isEveryShardSeeded(view);
        });
        listed = Survey.list(stores);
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

    /**
     * Has the leader count a closed keyspace. The manifest also counts the keys of a lease that was being revoked, which
     * the seeding deletes, and keys that have expired since. So only the converted file can prove that keys are missing.
     */
    private void count(String name, Progress progress) throws IOException, InterruptedException {
        long saved = isKeyTable(name)
                ? backup.keys()
                : backup.shards().getFirst().keyspaces().get(name);
        KeyspaceRows rows = rows(name);
        KeyspaceRows.Count found;
        try {
            found = rows.count(done -> progress.show("checking", done, saved));
        } catch (KeyspaceRows.DeletedException gone) {
            return;
        }
        if (!found.restoreId().equals(restoreId)) {
            return;
        }
        long missing = saved + addedRecords(name, backup) - found.keys();
        if (missing > 0 && !(isKeyTable(name) && mayHaveExpired(missing))) {
            checkAgainstRows(name, found);
        }
        counted.put(name, rows);
    }

    private boolean isKeyTable(String name) {
        return name.equals(Contents.DEFAULT) && backup.shards().size() == 1;
    }

    /** 1 if the seeding has added the key that records the restore, and -1 if a full quota has cost the saved one. */
    private int addedRecords(String name, Backup saved) throws InterruptedException {
        return isKeyTable(name)
                ? (RestoreRecord.read(stores).isEmpty() ? 0 : 1)
                        - (saved.restoreMark().isEmpty() ? 0 : 1)
                : 0;
    }

    private void checkAgainstRows(String name, KeyspaceRows.Count found) throws IOException, InterruptedException {
        try {
            Contents saved = logical();
            long missing = saved.lastingKeys(name) + addedRecords(name, saved) - (found.keys() - found.expiring());
            if (missing > 0) {
                throw new RefusedException("the keyspace " + name + " lacks " + missing + " keys of the checkpoint, so"
                        + " the keys stay closed. Start the cluster with empty disks, and repeat the restore.");
            }
        } catch (Conversion.ImpossibleException impossible) {
            notes.accept(
                    "the keyspace " + name + " has fewer keys than the checkpoint lists, as it does when keys expire."
                            + " That is unverified: " + impossible.getMessage());
        }
    }

    /** While the keys are closed, each change of the shard's revision is the end of a ttl. */
    private boolean mayHaveExpired(long keys) throws InterruptedException {
        return seedRevision.isPresent()
                && seeding.view()
                                        .path("shards")
                                        .iterator()
                                        .next()
                                        .path("revision")
                                        .asLong()
                                - seedRevision.getAsLong()
                        >= keys;
    }

    private void open(String name) throws IOException, InterruptedException {
        try {
            if (counted.containsKey(name)) {
                new KeyspaceWriter(counted.get(name), restoreId).open();
            }
        } catch (KeyspaceRows.DeletedException gone) {
            counted.remove(name);
        }
    }

    /** A keyspace that this attempt has not opened was opened by an earlier one, or was deleted. */
    private void openKeys() throws InterruptedException {
        for (String name : backup.keyspaces()) {
            if (!counted.containsKey(name) && !rows(name).restoreId().equals(restoreId)) {
                deleted.add(name);
            }
        }
        seeding.missingReplicas().ifPresent(notes);
        KeyGate.open(stores);
    }
}
