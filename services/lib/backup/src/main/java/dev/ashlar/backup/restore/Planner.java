package dev.ashlar.backup.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.restore.Request.Selection;
import dev.ashlar.backup.restore.Target.Keyspace;
import dev.ashlar.backup.restore.Target.State;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.cluster.SeedState;

import static dev.ashlar.backup.file.Contents.DEFAULT;

/**
 * The decisions of a restore, as a pure function of the backup, the request and the state of the cluster. A plan closes
 * keyspaces, writes them, counts them and opens them. A checkpoint's seed closes and writes them in one step.
 */
final class Planner {
    private static final String UNCHANGED = "; nothing was changed. ";

    private final Contents backup;
    private final Request request;
    private final Target target;
    private final boolean isFirstAttempt;
    private final CommandLines commands;
    private final List<Step> steps = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    /** The keyspaces that the steps close. */
    private final List<String> closed = new ArrayList<>();

    private Planner(Contents backup, Request request, Target target, boolean isFirstAttempt) {
        this.isFirstAttempt = isFirstAttempt;
        this.backup = backup;
        this.request = request;
        this.target = target;
        this.commands = request.commands();
    }

    /**
     * @param isFirstAttempt whether the cluster has just formed from this restore's {@link #emptySeed}, so that the
     *     request resumes although nothing was interrupted
     */
    static Plan plan(Backup backup, Request request, Target target, boolean isFirstAttempt) {
        return switch (target.seed().state()) {
            case LOST -> new Plan.Refusal(SeedStatus.LOST);
            case FORMING -> later(target.seed().forming());
            default ->
                switch (backup) {
                    case Checkpoint checkpoint -> checkpoint(checkpoint, request, target);
                    case Contents logical -> new Planner(logical, request, target, isFirstAttempt).logical();
                };
        };
    }

    // ---- A checkpoint

    private static Plan checkpoint(Checkpoint backup, Request request, Target target) {
        Target.Seed seed = target.seed();
        if (seed.state() == SeedState.RECEIVING || seed.state() == SeedState.STAGED) {
            return later("a store is being seeded");
        }
        if (seed.state() == SeedState.WAITING) {
            return obstacle(backup, request, target)
                    .<Plan>map(Plan.Convert::new)
                    .orElseGet(() -> seeded(
                            List.of(new Step.SendSeed(seed.store().orElseThrow())), List.copyOf(backup.keyspaces())));
        }
        if (seed.isOwn() && target.isClosed()) {
            return request.isJob() || (request.resumes() && request.only().isEmpty())
                    ? seeded(
                            List.of(),
                            backup.keyspaces().stream()
                                    .filter(name -> is(target, name, State.UNFINISHED))
                                    .toList())
                    : new Plan.Refusal("a restore of this checkpoint is running, or was interrupted" + UNCHANGED
                            + "Finish an interrupted one with "
                            + request.commands().restore(Optional.empty(), true, false) + ".");
        }
        // Only the Job's last mark is missing.
        return seed.isOwn() && request.isJob()
                ? new Plan.Steps(List.of(), List.of(), List.of())
                : new Plan.Convert("the cluster has formed already");
    }

    /** Why a checkpoint cannot seed a cluster that waits. */
    private static Optional<String> obstacle(Checkpoint backup, Request request, Target target) {
        if (request.only().isPresent()) {
            return Optional.of("only a part of it is restored");
        }
        if (target.shards() != backup.header().shards()) {
            return Optional.of(
                    "it has " + backup.header().shards() + " shards, and the cluster has " + target.shards());
        }
        if (target.seed().missingBytes() > 0) {
            return Optional.of("a seeding puts all shards on one store, which lacks "
                    + target.seed().missingBytes() + " bytes for that");
        }
        return backup.canSeed() ? Optional.empty() : Optional.of("it has an older data format");
    }

    private static Plan seeded(List<Step> first, List<String> closed) {
        List<Step> steps = new ArrayList<>(first);
        steps.add(new Step.AwaitReplicas());
        steps.addAll(countAndOpen(closed));
        steps.add(new Step.OpenKeys());
        return new Plan.Steps(List.copyOf(steps), List.of(), List.of());
    }

    // ---- A logical backup

    private Plan logical() {
        boolean isWaiting = target.seed().state() == SeedState.WAITING;
        if (target.shards() == 0 || (isWaiting && isFirstAttempt)) {
            return new Plan.Wait("the cluster has no shards yet; nothing was changed", "the cluster is forming");
        }
        // Only the end of an unfinished restore lets such a cluster migrate.
        if (target.hasOldFormat()
                && target.keyspaces().keySet().stream().noneMatch(name -> is(name, State.UNFINISHED))) {
            String cause = "the cluster has not migrated to data format 4 yet";
            return new Plan.Wait(cause + UNCHANGED + commands.of("status") + " shows why.", cause);
        }
        Optional<Selection> only = request.keyspace(backup, target.shards());
        Plan plan = only.map(this::oneKeyspace).orElseGet(this::cluster);
        // A formed cluster can no longer be seeded, so a restore that would be refused must not form it.
        if (!(plan instanceof Plan.Steps)) {
            return plan;
        }
        if (isWaiting) {
            Step form = new Step.FormClosed(target.seed().store().orElseThrow(), emptySeed(only));
            return new Plan.Steps(List.of(form), List.of(), List.of());
        }
        if (only.isPresent() && (isFirstAttempt || target.seed().isOwn())) {
            openRestOfSeed(only.get().target());
        }
        boolean mayLackReplicas =
                target.seed().isOwn() || (target.isClosed() && target.seed().state() != SeedState.UNKNOWN);
        if (mayLackReplicas && !isFirstAttempt) {
            steps.addFirst(new Step.AwaitReplicas());
        }
        return steps();
    }

    /** The first state of a cluster that waits for this restore: as if it had been interrupted before its first key. */
    private EmptySeed emptySeed(Optional<Selection> only) {
        String id = request.id(backup);
        List<EmptySeed.Keyspace> keyspaces = new ArrayList<>();
        for (Selection each : only.map(List::of).orElseGet(() -> request.keyspaces(backup, true).stream()
                .map(name -> Selection.whole(name, name))
                .toList())) {
            BackupItem limits = limitsOf(each.source());
            keyspaces.add(new EmptySeed.Keyspace(
                    each.target(),
                    id,
                    limits.keyspaceQuotaBytes(),
                    Math.toIntExact(limits.keyspaceRequestsPerS()),
                    limits.keyspaceRetention()));
        }
        only.map(Selection::target)
                .filter(name -> !name.equals(DEFAULT))
                .ifPresent(name ->
                        keyspaces.add(new EmptySeed.Keyspace(DEFAULT, RestoreId.ofDefaultInSeed(id, name), 0, 0, "")));
        return new EmptySeed(keyspaces);
    }

    /** The seed of one keyspace has also closed {@code default} and {@code /v1/kv}. */
    private void openRestOfSeed(String name) {
        if (!name.equals(DEFAULT)) {
            steps.add(new Step.Close(
                    DEFAULT, OptionalInt.empty(), RestoreId.ofDefaultInSeed(request.id(backup), name), false));
            steps.add(new Step.Open(DEFAULT));
        }
        steps.add(new Step.OpenKeys());
    }

    /** The item with the limits of a keyspace. A backup has none if the keyspace {@code default} has no limits. */
    private BackupItem limitsOf(String name) {
        return backup.keyspace(name)
                .flatMap(Contents.Keyspace::limits)
                .orElseGet(() -> BackupItem.keyspace(name, 0, 0));
    }

    // ---- A restore that includes /v1/kv

    private Plan cluster() {
        // An empty seed closes default with any number of shards. From then on, it must name the latest restore.
        boolean closesDefault =
                target.hasOneKeyTable() || is(DEFAULT, State.UNFINISHED) || (is(DEFAULT, State.EMPTY) && hasOrigin());
        List<String> names = request.keyspaces(backup, closesDefault);
        boolean isUnfinished = target.isClosed() || is(DEFAULT, State.UNFINISHED);
        // A Job resumes only what its mark calls begun.
        boolean isInterrupted = isUnfinished || (request.resumes() && request.isJob());
        return migration()
                .or(() -> otherRestore(names, isInterrupted))
                .or(() -> endOfOtherRestore(names))
                .or(this::wrongShards)
                .or(() -> request.resumes() && !isUnfinished ? finished(names) : Optional.empty())
                .or(() -> request.resumes() && isInterrupted ? Optional.empty() : notEmpty(names))
                .orElseGet(() -> clusterSteps(names, isInterrupted));
    }

    /** A migration closes {@code /v1/kv} too, and must not be taken for an interrupted restore. */
    private Optional<Plan> migration() {
        return target.isClosed()
                        && is(DEFAULT, State.IN_USE)
                        && keyspace(DEFAULT).listed().state().equals("migrating")
                ? refuse("the keyspace default is being migrated from etcd" + UNCHANGED
                        + "Finish the migration, or restore into a new cluster.")
                : Optional.empty();
    }

    /** With {@code --resume} the operator may mean any unfinished restore, also one of a keyspace that the backup lacks. */
    private Optional<Plan> otherRestore(List<String> names, boolean isInterrupted) {
        boolean mayMeanAny =
                request.resumes() && !isInterrupted && request.only().isEmpty();
        return target.keyspaces().keySet().stream()
                .filter(name -> mayMeanAny || name.equals(DEFAULT) || names.contains(name))
                .filter(name -> is(name, State.UNFINISHED)
                        && (mayMeanAny || !keyspace(name).restoreId().equals(request.id(backup))))
                .findFirst()
                .map(this::unfinished);
    }

    /** The restore of another backup has opened {@code default}, and has yet to open {@code /v1/kv}. */
    private Optional<Plan> endOfOtherRestore(List<String> names) {
        return target.isClosed() && names.contains(DEFAULT) && request.only().isEmpty() && hasOtherOrigin()
                ? refuse("the restore of another backup has not ended" + UNCHANGED
                        + "Unless it is still running, finish it with that backup as FILE in "
                        + new CommandLines(commands.connection(), "FILE").restore(Optional.empty(), true, false) + ".")
                : Optional.empty();
    }

    private Optional<Plan> wrongShards() {
        if (request.only().isPresent()) {
            String source = request.only().get().source();
            if (backup.keyspace(source).isEmpty()) {
                return Optional.of(notSaved(source));
            }
            if (!source.equals(DEFAULT) || backup.header().shards() > 1) {
                return refuse(
                        "in this cluster the keyspace default has the keys of /v1/kv, so it takes only the keyspace"
                                + " default of a backup with one shard" + UNCHANGED + alternatives(source, DEFAULT));
            }
        }
        if (target.collision().isPresent()) {
            return refuse("the backup has " + backup.header().shards() + " shards, and the key "
                    + target.collision().get()
                    + " has one value or expiry in /v1/kv and another in etcd's keyspace default. With one shard"
                    + " both APIs share their keys, so one value would be lost" + UNCHANGED
                    + "Restore into a cluster with more than one shard.");
        }
        if (separates() && !request.separatesApis() && !backup.isHttpOnly()) {
            return refuse("in the backup /v1/kv and etcd's keyspace default share their keys, which needs one shard,"
                    + " and this cluster has " + target.shards() + " shards" + UNCHANGED
                    + "Restore into a cluster with one shard, or accept that each API has its own keys from now on: "
                    + commands.restore(Optional.empty(), request.resumes(), true)
                    + " (in a Job: ASHLAR_SEPARATE_APIS=true).");
        }
        return Optional.empty();
    }

    /**
     * The plan for resuming a restore that has ended, as when its last response was lost. It writes no key, since clients
     * may have deleted keys on purpose. A Job has yet to write its last mark.
     */
    private Optional<Plan> finished(List<String> names) {
        boolean isRemembered = is(DEFAULT, State.FINISHED) || (hasOrigin() && !hasOtherOrigin());
        if (request.isJob()) {
            // If no keyspace remembers this restore, it has ended, or a client has written before it closed the keys.
            boolean mayHaveEnded = names.isEmpty()
                    && target.keyspaces().containsKey(DEFAULT)
                    && target.lastingKey().isPresent();
            if (!isRemembered && !mayHaveEnded) {
                return Optional.empty();
            }
            steps.add(new Step.LookUpKeys(isRemembered ? Optional.empty() : Optional.of(bringBackKeys())));
            return Optional.of(steps());
        }
        if (!isRemembered) {
            return Optional.empty();
        }
        for (String name : names) {
            if (is(name, State.MISSING)
                    || (is(name, State.EMPTY) && !name.equals(DEFAULT) && backup.lastingKeys(name) > 0)) {
                return refuse("the restore of this backup had finished, and the keyspace " + name
                        + " is missing or empty" + UNCHANGED + "Restore it with "
                        + commands.restore(Selection.whole(name, name), false)
                        + ", or restore everything into an empty cluster with " + request.command() + ".");
            }
        }
        notes.add("the restore of this backup had finished; nothing was changed");
        names.stream()
                .filter(name -> !name.equals(DEFAULT) && !is(name, State.EMPTY))
                .forEach(this::leaveAlone);
        steps.add(new Step.LookUpKeys(Optional.of(bringBackKeys())));
        return Optional.of(steps());
    }

    private Optional<Plan> notEmpty(List<String> names) {
        if (target.isClosed()
                || (is(DEFAULT, State.UNFINISHED) && target.lastingKey().isPresent())) {
            return refuse("another restore is running, or was interrupted" + UNCHANGED
                    + "If it was a restore of this backup, finish it with " + request.resumeCommand() + ".");
        }
        if (target.lastingKey().isPresent() && isRestoredFromAnother()) {
            return refuse("the cluster holds keys (" + target.lastingKey().get() + ", for example), and was restored"
                    + " from another backup" + UNCHANGED + "Restore into an empty cluster.");
        }
        if (target.lastingKey().isPresent()) {
            return refuse("the cluster holds keys (" + target.lastingKey().get() + ", for example)" + UNCHANGED
                    + "Restore into an empty cluster. Or bring deleted keys back with " + bringBackKeys()
                    + ", and a deleted keyspace with --only-keyspace.");
        }
        return names.stream()
                .filter(name -> !backup.keyspaces().isEmpty() && !takesBackup(name))
                .findFirst()
                .map(name -> new Plan.Refusal(notAccepted(name)));
    }

    /** Only the cluster's own backups, and the one that it was restored from, can repair a deletion. */
    private boolean isRestoredFromAnother() {
        return hasOtherOrigin() && !target.clusterId().equals(backup.header().clusterId());
    }

    /** Whether {@code default} is open, and remembers a restore that did not leave it {@link State#FINISHED}. */
    private boolean hasOrigin() {
        return (is(DEFAULT, State.IN_USE) || is(DEFAULT, State.EMPTY))
                && !keyspace(DEFAULT).restoreId().equals(RestoreId.NONE);
    }

    private boolean hasOtherOrigin() {
        return hasOrigin() && !RestoreId.isOf(backup, keyspace(DEFAULT).restoreId());
    }

    private Plan clusterSteps(List<String> names, boolean isInterrupted) {
        for (String name : names) {
            if (!takesBackup(name)) {
                leaveAlone(name);
                continue;
            }
            backup.keyspace(name).flatMap(Contents.Keyspace::limits).ifPresent(limits -> setLimits(name, limits));
            close(
                    name,
                    request.id(backup),
                    request.only().isEmpty()
                            && (!request.resumes() || keyspace(name).hasOnlyLeases()));
        }
        steps.add(new Step.RaiseRevisions(isInterrupted));
        markBegun();
        steps.add(new Step.CloseKeys());
        if (!isInterrupted || isFirstAttempt) {
            checkDisks(closed.stream().mapToLong(backup::rowBytes).sum(), backup.keyBytes());
        }
        writeAll();
        steps.addAll(countAndOpen(closed));
        steps.add(new Step.OpenKeys());
        return steps();
    }

    /** Leases alone may be those of clients that came early. */
    private boolean takesBackup(String name) {
        boolean canBeEmptied = keyspace(name).hasOnlyLeases() && request.only().isEmpty();
        return switch (keyspace(name).state()) {
            case MISSING, UNFINISHED, EMPTY -> true;
            case FINISHED -> canBeEmptied && !request.resumes();
            case IN_USE -> canBeEmptied;
        };
    }

    private void leaveAlone(String name) {
        if (backup.keyspace(name).filter(saved -> saved.keys() > 0).isEmpty()) {
            return;
        }
        if (name.equals(DEFAULT) && backup.sharesKeys() && !separates()) {
            notes.add("the keyspace default is in use, so it keeps its revision, users and leases, and gets only the"
                    + " keys that /v1/kv can write");
        } else if (is(name, State.FINISHED)) {
            notes.add(hadFinished(name) + ", so it stays as it is. " + bringBack(name, name));
        } else {
            conflicts.add("the keyspace " + name + " has other data or clients, and got none of its keys. "
                    + bringBack(name, name));
        }
    }

    private void writeAll() {
        boolean writesDefault = closed.contains(DEFAULT);
        boolean leavesDefaultEmpty = separates() && request.separatesApis() && backup.keysOfDefault() == 0;
        if (leavesDefaultEmpty) {
            notes.add("with several shards the keyspace default begins empty, since no client of etcd's API had"
                    + " written to it. All keys are in /v1/kv");
        } else if (separates() && backup.isHttpOnly() && writesDefault) {
            notes.add("with several shards each API has its own keys. etcd's keyspace default gets a copy of the keys"
                    + " without a ttl, and will not see later writes to /v1/kv");
        }
        if (backup.lacksRowsOfSharedKeys() && writesDefault && !leavesDefaultEmpty) {
            notes.add("the backup lacks etcd's revisions of the keys of /v1/kv, so they get version 1, and the"
                    + " backup's revision " + backup.revisionOfDefault() + " as create_revision and mod_revision");
        }
        steps.add(
                new Step.WriteAll(leased(writesDefault), writesDefault && target.hasOneKeyTable(), leavesDefaultEmpty));
    }

    private Step.Leased leased(boolean writesDefault) {
        if (separates()) {
            return Step.Leased.LEFT_OUT;
        }
        return writesDefault ? Step.Leased.WRITTEN : Step.Leased.LOOKED_UP;
    }

    /** Whether keys that both APIs shared become separate ones. */
    private boolean separates() {
        return backup.sharesKeys() && target.shards() > 1;
    }

    // ---- One keyspace

    private Plan oneKeyspace(Selection only) {
        String name = only.target();
        if (is(name, State.UNFINISHED)) {
            return resumedSource(only)
                    .map(source -> write(source, name, keyspace(name).restoreId()))
                    .orElseGet(() -> unfinished(name));
        }
        if (backup.keyspace(only.source()).isEmpty()) {
            return notSaved(only.source());
        }
        if (separates() && only.source().equals(DEFAULT) && name.equals(DEFAULT)) {
            notes.add("with several shards each API has its own keys, so /v1/kv gets none of these");
        }
        return only.prefix().isPresent() ? prefix(only) : wholeKeyspace(only.source(), name);
    }

    /**
     * The stores' advice can name only the keyspace in the cluster. So that name also resumes a restore that began with
     * {@code --as} or with the whole file, unless it stands for other data in the backup.
     */
    private Optional<String> resumedSource(Selection only) {
        boolean isAmbiguous = !only.source().equals(only.target())
                || backup.keyspace(only.source()).isPresent();
        return sourceOf(only.target())
                .filter(_ -> request.resumes() && only.prefix().isEmpty() && !isPartOfClusterRestore(only.target()))
                .filter(source -> source.equals(only.source()) || !isAmbiguous);
    }

    private Plan wholeKeyspace(String source, String name) {
        if (is(name, State.MISSING) || is(name, State.EMPTY)) {
            setLimits(name, limitsOf(source));
            checkDisks(backup.rowBytes(source), 0);
            return write(source, name, request.id(backup));
        }
        if (!is(name, State.FINISHED) || !request.resumes()) {
            return new Plan.Refusal("the keyspace " + name + " is not empty: it has other data" + UNCHANGED
                    + alternatives(source, name));
        }
        // A Job has yet to write its last mark, whatever clients have deleted since.
        if (!request.isJob()
                && target.demand()
                        .filter(demand -> demand.isExact() && demand.bytes() > 0)
                        .isPresent()) {
            return new Plan.Refusal(
                    hadFinished(name) + ", and keys were deleted since" + UNCHANGED + bringBack(source, name) + ".");
        }
        // The response to the last row may have been lost, and a script resumes until it succeeds.
        notes.add(hadFinished(name) + UNCHANGED + bringBack(source, name));
        return steps();
    }

    private Plan write(String source, String name, String restoreId) {
        close(name, restoreId, false);
        markBegun();
        steps.add(new Step.WriteKeyspace(source, name));
        steps.addAll(countAndOpen(closed));
        return steps();
    }

    private Plan prefix(Selection only) {
        String name = only.target();
        if (is(name, State.MISSING)) {
            return new Plan.Refusal("the cluster has no keyspace " + name + UNCHANGED + "Restore all of it with "
                    + commands.restore(Selection.whole(only.source(), name), false) + ", or first run "
                    + commands.of("keyspace", "create", name) + ".");
        }
        long savedBytes = target.demand().orElseThrow().savedBytes();
        if (savedBytes == 0) {
            return new Plan.Refusal("the keyspace " + only.source()
                    + " of the backup has no key with that prefix; nothing was changed");
        }
        Target.Listed listed = keyspace(name).listed();
        steps.add(new Step.WritePrefix(
                only,
                savedBytes,
                listed.number(),
                listed.requestsPerS(),
                name.equals(DEFAULT) && target.shards() == 1));
        checkDisks(target.demand().orElseThrow().bytes(), 0);
        return noRoom(name).orElseGet(this::steps);
    }

    // ---- Steps and refusals

    /** A keyspace in which the restore has begun got its limits before, and the operator may have changed them since. */
    private void setLimits(String name, BackupItem limits) {
        if (!is(name, State.UNFINISHED)) {
            steps.add(new Step.SetLimits(
                    name,
                    is(name, State.MISSING),
                    limits.keyspaceQuotaBytes(),
                    limits.keyspaceRequestsPerS(),
                    limits.keyspaceRetention()));
        }
    }

    private void close(String name, String restoreId, boolean endsLeases) {
        closed.add(name);
        steps.add(new Step.Close(name, keyspace(name).listed().number(), restoreId, endsLeases));
    }

    private void markBegun() {
        if (request.isJob() && !request.resumes()) {
            steps.add(new Step.MarkBegun());
        }
    }

    /** A store makes no backup while {@code default} is being restored, so {@code default} opens last. */
    private static List<Step> countAndOpen(List<String> closed) {
        Stream<String> opened = closed.reversed().stream().sorted(Comparator.comparing(DEFAULT::equals));
        return Stream.<Step>concat(closed.stream().map(Step.Count::new), opened.map(Step.Open::new))
                .toList();
    }

    private Plan steps() {
        return new Plan.Steps(List.copyOf(steps), List.copyOf(notes), List.copyOf(conflicts));
    }

    /**
     * Warns of a small disk. The stores compress their files, so a size above the free space is no reason to refuse.
     *
     * @param rowBytes size of the keyspaces, which are all in one shard
     * @param keyBytes size of the keys of {@code /v1/kv}, which spread over all shards
     */
    private void checkDisks(long rowBytes, long keyBytes) {
        for (Target.Disk disk : target.disks()) {
            long bytes = target.shards() == 1
                    ? Math.max(rowBytes, keyBytes)
                    : rowBytes + keyBytes * disk.replicas() / target.shards();
            if (bytes > disk.freeBytes()) {
                notes.add("a disk may fill up: the data has " + bytes
                        + " bytes before compression, and a store has room for " + disk.freeBytes());
                return;
            }
        }
    }

    private Optional<Plan> noRoom(String name) {
        long bytes = target.demand().map(Target.Demand::bytes).orElse(0L);
        if (bytes == 0 || keyspace(name).listed().hasRoomFor(bytes)) {
            return Optional.empty();
        }
        Target.Listed listed = keyspace(name).listed();
        String usage =
                "the keyspace " + name + " uses " + listed.bytes() + " bytes of its quota of " + listed.quotaBytes();
        if (!target.demand().orElseThrow().isExact()) {
            notes.add("the room is unverified, since the stores do not say which keys are missing: " + usage
                    + ", and all keys need " + bytes);
            return Optional.empty();
        }
        long quotaMib = Math.ceilDiv(Math.max(listed.quotaBytes(), listed.bytes()) + bytes, 1 << 20);
        String why = usage + ", and the missing keys need " + bytes + " more" + UNCHANGED
                + "Deleted values count until a compaction. Discard the keyspace's history with "
                + commands.of("keyspace", "compact", name) + ", or raise the quota with "
                + commands.of("keyspace", "create", name, "--quota", quotaMib + "MiB") + ". Then repeat the restore.";
        return Optional.of(
                listed.isCleaning() ? new Plan.Wait(why, "a compaction is freeing space") : new Plan.Refusal(why));
    }

    private Plan unfinished(String name) {
        String what = "the keyspace " + name + " has an unfinished restore";
        String giveUp = name.equals(DEFAULT)
                ? ", or begin again with a new cluster."
                : ", or give it up with " + commands.of("keyspace", "delete", name) + ".";
        Optional<String> source = sourceOf(name);
        if (source.isEmpty()) {
            Optional<Selection> only = Optional.of(Selection.whole(name, name)).filter(_ -> !name.equals(DEFAULT));
            return new Plan.Refusal(what + " of another backup" + UNCHANGED + "Finish it with that backup as FILE in "
                    + new CommandLines(commands.connection(), "FILE").restore(only, true, false) + giveUp);
        }
        String command = isPartOfClusterRestore(name)
                ? commands.restore(Optional.empty(), true, request.separatesApis())
                : commands.restore(Selection.whole(source.get(), name), true);
        return new Plan.Refusal(what + UNCHANGED + "Unless it is still running, finish it with " + command + giveUp);
    }

    /** The backup's keyspace from which an unfinished restore has its rows; empty for another backup. */
    private Optional<String> sourceOf(String name) {
        String id = keyspace(name).restoreId();
        return id.equals(RestoreId.of(backup))
                ? Optional.of(name)
                : backup.keyspaces().stream()
                        .map(Contents.Keyspace::name)
                        .filter(source -> RestoreId.of(backup, source).equals(id))
                        .findFirst();
    }

    private boolean isPartOfClusterRestore(String name) {
        return Stream.of(name, DEFAULT)
                .allMatch(each ->
                        is(each, State.UNFINISHED) && keyspace(each).restoreId().equals(RestoreId.of(backup)));
    }

    private String notAccepted(String name) {
        return "the backup has the keyspace " + name
                + " of etcd's API, which this cluster does not accept. Nothing was sent: "
                + keyspace(name).why();
    }

    private String alternatives(String source, String name) {
        String beside = BackupItem.isKeyspaceName(name + "-restored") ? name + "-restored" : "restored";
        return bringBack(source, name) + ", or restore beside it with "
                + commands.restore(Selection.whole(source, beside), false) + ".";
    }

    private String bringBack(String source, String name) {
        return "Bring its deleted keys back with " + commands.restore(Selection.deletedKeys(source, name), false);
    }

    /** The command that creates the missing keys of {@code /v1/kv}. */
    private String bringBackKeys() {
        return target.hasOneKeyTable() && backup.sharesKeys()
                ? commands.restore(Selection.deletedKeys(DEFAULT, DEFAULT), false)
                : commands.importMissing();
    }

    private static String hadFinished(String name) {
        return "the restore of this backup had finished in the keyspace " + name;
    }

    private static Plan notSaved(String source) {
        return new Plan.Refusal("the backup has no keyspace " + source + "; nothing was changed");
    }

    private static Plan later(String cause) {
        return new Plan.Wait(cause + "; nothing was changed", cause);
    }

    private static Optional<Plan> refuse(String why) {
        return Optional.of(new Plan.Refusal(why));
    }

    private Keyspace keyspace(String name) {
        return target.keyspaces().get(name);
    }

    private boolean is(String name, State state) {
        return is(target, name, state);
    }

    private static boolean is(Target target, String name, State state) {
        return target.keyspaces().containsKey(name)
                && target.keyspaces().get(name).state() == state;
    }
}
