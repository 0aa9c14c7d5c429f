package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.SharedKeys;
import dev.ashlar.backup.restore.KeyspaceWriter.Check;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupItem;

/**
 * The restore of a verified backup into a cluster.
 *
 * <ol>
 *   <li>{@link #check} that the cluster is empty, and accepts the keyspaces and the shards of the backup.
 *   <li>{@link #begin}: close the keyspaces to clients, and raise the revisions above those of the backup.
 *   <li>{@link #write}: close {@code /v1/kv} to clients, and write its keys and the rows of the keyspaces. At the end start all
 *       leases, and open the keyspaces and {@code /v1/kv}.
 * </ol>
 *
 * <p>Nothing is overwritten, so an interrupted restore can be resumed. A failed request is an {@code AshlarException}.
 */
public final class Restore {
    /** More revisions than locks and expiries take between two requests. */
    private static final long REVISIONS_AHEAD = 10_000;

    /**
     * @param resumes whether the cluster may have keys: of an interrupted restore, or because only some are missing
     * @param separatesApis whether keys that both APIs share may be restored into a cluster with several shards
     * @param timeout how long a key is retried while its shard is unavailable
     * @param sortDirectory where large values may be sorted in a temporary file
     */
    public record Options(boolean resumes, boolean separatesApis, Duration timeout, Optional<Path> sortDirectory) {}

    /**
     * @param created keys of {@code /v1/kv} that were created
     * @param present keys of {@code /v1/kv} that the cluster had
     * @param etcdKeys keys of the keyspaces that were restored
     * @param conflicts what was not restored because the cluster has other data in its place, which was kept
     */
    public record Result(long created, long present, long etcdKeys, List<String> conflicts) {}

    private final ApiClient stores;
    private final Path file;
    private final Contents backup;
    private final Options options;
    private final Consumer<String> notes;
    /** The keyspaces to restore; {@code default} is the first. */
    private final SequencedMap<String, KeyspaceWriter> keyspaces = new LinkedHashMap<>();

    private final List<String> conflicts = new ArrayList<>();
    /** Keys of {@code /v1/kv} that are left out. */
    private final Set<String> skipped = new HashSet<>();

    /** Whether keys that only {@code /v1/kv} has written go from one shard into several. */
    private boolean separatesHttpOnlyKeys;
    /** Whether the restore makes the rows of {@code default} that the backup lacks. */
    private boolean addsRowsOfSharedKeys;

    private boolean takesOnlyDefault;
    /** Revision of the shard when its keys were closed; 0 if unknown. */
    private long closedAt;
    /** Keys of {@code /v1/kv} that their rows have restored. */
    private long keysInRows;

    /** @param notes receives what the user should know about a restore that succeeds */
    public Restore(ApiClient stores, Path file, Contents backup, Options options, Consumer<String> notes) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.options = options;
        this.notes = notes;
    }

    /** Leaves a key of {@code /v1/kv} out. */
    public void skip(String key) {
        skipped.add(key);
    }

    /** Leaves the named keyspaces out. */
    void takeOnlyDefault() {
        takesOnlyDefault = true;
    }

    /**
     * Checks the cluster, and changes nothing.
     *
     * @return why the cluster does not accept the backup yet, as before it is finalized; empty if the restore can begin
     * @throws RefusedException if waiting does not help
     */
    public Optional<String> check() throws IOException, InterruptedException {
        keyspaces.clear();
        conflicts.clear();
        if (isOfWholeCluster() && !options.resumes()) {
            Preconditions.requireNoKeys(stores);
        }
        boolean separates = Preconditions.requireFittingShards(stores, file, backup, options.separatesApis());
        boolean resumesCluster = options.resumes() && isOfWholeCluster();
        boolean isClosed = resumesCluster && KeyGate.isClosed(stores);
        if (isClosed && writer(Contents.DEFAULT, Optional.empty()).check(true).isOfUnfinishedRestore()) {
            throw new RefusedException("the interrupted restore is that of another backup; nothing was changed. Resume"
                    + " with that backup, with `--only-keyspace default` only if it began so, or restore this one into"
                    + " a new cluster.");
        }
        boolean isRunning = resumesCluster && !isClosed && isRunning();
        for (var entry : writers().entrySet()) {
            String name = entry.getKey();
            switch (check(entry.getValue())) {
                // A keyspace that only this backup may continue has a part of it, and is closed until it has the rest.
                case Check.Accepted _
                when isRunning && entry.getValue().check(false) instanceof Check.Accepted ->
                    leaveAlone(name, "", separates);
                case Check.Accepted _, Check.Missing _ -> keyspaces.put(name, entry.getValue());
                case Check.NotYet(String why) -> {
                    return Optional.of(refusal(name, why));
                }
                case Check.InUse(String why) -> leaveAlone(name, why, separates);
            }
        }
        if (backup.keyspaces().isEmpty() && Preconditions.hasOneKeyTable(stores)) {
            includeDefault();
        }
        if (backup.sharesKeys() && (separates || !keyspaces.containsKey(Contents.DEFAULT))) {
            int leased = skipLeasedKeys();
            if (leased > 0) {
                notes.accept("keys with a lease are not written to /v1/kv, where they would outlive it: " + leased);
            }
        } else if (backup.sharesKeys() && options.resumes()) {
            // Their rows bring them with their leases, unless the restore had finished and the leases have ended since.
            skipLeasedKeys();
        }
        separatesHttpOnlyKeys = separates && backup.isHttpOnly();
        if (separatesHttpOnlyKeys && !options.separatesApis()) {
            if (keyspaces.containsKey(Contents.DEFAULT)) {
                notes.accept(
                        "with several shards each API has its own keys. etcd's keyspace default gets a copy of the keys"
                                + " without a ttl, and will not see later writes to /v1/kv");
            }
        } else if (separates && backup.keysOfDefault() == 0) {
            notes.accept("with several shards the keyspace default begins empty, since no client of etcd's API had"
                    + " written to it. All keys are in /v1/kv");
        }
        addsRowsOfSharedKeys = backup.lacksRowsOfSharedKeys()
                && keyspaces.containsKey(Contents.DEFAULT)
                && !(separates && options.separatesApis());
        if (addsRowsOfSharedKeys) {
            notes.accept("the backup lacks etcd's revisions of the keys of /v1/kv, so they get version 1, and the"
                    + " backup's revision " + backup.revisionOfDefault() + " as create_revision and mod_revision");
        }
        return Optional.empty();
    }

    /**
     * A keyspace in which this backup was restored before ignores its rows, so a new restore needs an empty keyspace. An attempt
     * that ended between {@link #begin} and {@link #write} may have closed it.
     */
    private Check check(KeyspaceWriter keyspace) throws InterruptedException {
        Check check = keyspace.check(options.resumes());
        return !options.resumes() && isOfWholeCluster() && check.isOfUnfinishedRestore() ? keyspace.check(true) : check;
    }

    /**
     * Clients of etcd's API would see the keys of {@code /v1/kv} arrive, so {@code default} is closed even for a backup without
     * keyspaces. A resumed restore has only to open it again.
     */
    private void includeDefault() throws InterruptedException {
        KeyspaceWriter writer = writer(Contents.DEFAULT, Optional.empty());
        if (writer.check(true) instanceof Check.Accepted
                && (!options.resumes() || writer.check(false) instanceof Check.InUse)) {
            keyspaces.put(Contents.DEFAULT, writer);
        }
    }

    /** The first writes. After them clients of etcd's API are refused until {@link #write} ends. */
    public void begin() throws InterruptedException {
        for (KeyspaceWriter keyspace : keyspaces.values()) {
            keyspace.begin(options.resumes());
        }
        if (isOfWholeCluster() && !options.resumes()) {
            raiseRevisions();
        }
    }

    /** Closes {@code /v1/kv} to clients until {@link #write} ends. */
    public void closeKeys() throws InterruptedException {
        OptionalLong revision = isOfWholeCluster() ? KeyGate.close(stores) : OptionalLong.of(0);
        closedAt = revision.orElse(0);
        if (revision.isEmpty()) {
            notes.accept("the cluster does not have data format 4, so clients of /v1/kv see the keys as they arrive");
        }
    }

    /** Writes all keys, and opens them to clients. A resumed restore does not close the keys of a cluster in use. */
    public Result write(Progress progress) throws IOException, InterruptedException {
        boolean fillsKeyTable = backup.sharesKeys()
                && keyspaces.containsKey(Contents.DEFAULT)
                && Preconditions.hasOneKeyTable(stores)
                && keyspaces.get(Contents.DEFAULT).check(false).isOfUnfinishedRestore();
        if (!options.resumes() || (fillsKeyTable && closedAt == 0)) {
            closeKeys();
        }
        Optional<Set<String>> existing = fillsKeyTable && endWatches() ? KeyGate.list(stores) : Optional.empty();
        try (KeyWriter keys = new KeyWriter(stores, options.timeout(), progress);
                RowWriter rows = new RowWriter(options.sortDirectory(), progress)) {
            if (existing.isPresent()) {
                writeOnce(keys, rows, existing.get(), progress);
            } else {
                writeKeysThenRows(keys, rows);
            }
            keys.finish();
            rows.flush();
            keys.conflicts().ifPresent(conflicts::addFirst);
            // A store makes no backup while default is being restored, so default ends last.
            for (KeyspaceWriter keyspace : keyspaces.sequencedValues().reversed()) {
                keyspace.finish();
            }
            if (isOfWholeCluster()) {
                KeyGate.open(stores);
            }
            progress.done();
            long etcdKeys = backup.keyspaces().stream()
                    .filter(keyspace -> keyspaces.containsKey(keyspace.name()))
                    .mapToLong(Contents.Keyspace::keys)
                    .sum();
            // In a cluster that was empty, an equal key is from a request whose response was lost.
            long present = options.resumes() ? keys.equal() : 0;
            long created = keysInRows + keys.created() + keys.equal() - present;
            return new Result(created, present, etcdKeys, List.copyOf(conflicts));
        }
    }

    /**
     * A row adds no event to the history, so a client that has listed the keys before they were closed must list again. A jump
     * of the revision ends its watch. Returns false if the shard cannot jump.
     */
    private boolean endWatches() throws InterruptedException {
        return closedAt > 0
                && raise(Math.max(backup.restoredAbove(), closedAt + REVISIONS_AHEAD))
                        .ok();
    }

    /**
     * Restores each shared key by its row alone.
     *
     * @param existing keys that {@code keys} compares, since a store drops the row of a key with another value in silence
     */
    private void writeOnce(KeyWriter keys, RowWriter rows, Set<String> existing, Progress progress)
            throws IOException, InterruptedException {
        SharedKeys.Pairs pairs = (key, row) -> {
            EtcdRow typed = row.withContentType(key.contentType());
            // A resumed restore may send a leased key only as its saved row, which would drop a row's content type.
            boolean mayLoseType = typed.lease() != 0 && typed.hasContentType();
            if (mayLoseType || existing.contains(key.key()) || !row.canStandFor(key)) {
                addKey(keys, key);
                keys.finish();
            } else if (!skipped.contains(key.key())) {
                keysInRows++;
                progress.add(1, 0);
            }
            addRow(rows, Contents.DEFAULT, typed);
        };
        SharedKeys.read(file, backup, pairs, (item, keyspace) -> {
            addKey(keys, item);
            addRow(rows, keyspace, item);
        });
    }

    /** A row of {@code default} adds etcd's revisions and lease to a shared key, so the keys of {@code /v1/kv} come first. */
    private void writeKeysThenRows(KeyWriter keys, RowWriter rows) throws IOException, InterruptedException {
        if (backup.keys() > 0) {
            backup.read(file, (item, _) -> addKey(keys, item));
            keys.finish();
        }
        Contents.Visitor<InterruptedException> saved = (item, keyspace) -> addRow(rows, keyspace, item);
        if (addsRowsOfSharedKeys) {
            SharedKeys.Pairs made = (key, row) -> {
                if (!skipped.contains(key.key())) {
                    addRow(rows, Contents.DEFAULT, row);
                }
            };
            SharedKeys.read(file, backup, made, saved);
        } else if (!keyspaces.isEmpty() && !backup.keyspaces().isEmpty()) {
            backup.read(file, saved);
        }
    }

    private void addKey(KeyWriter keys, BackupItem item) throws InterruptedException {
        if (!item.isOfKeyspace() && !skipped.contains(item.key())) {
            keys.add(item);
        }
    }

    private void addRow(RowWriter rows, String keyspace, BackupItem item) throws IOException, InterruptedException {
        if (item.isOfKeyspace() && !item.beginsKeyspace()) {
            addRow(rows, keyspace, new EtcdRow(item.value()));
        }
    }

    private void addRow(RowWriter rows, String keyspace, EtcdRow row) throws IOException, InterruptedException {
        boolean beginsEmpty = separatesHttpOnlyKeys && options.separatesApis() && keyspace.equals(Contents.DEFAULT);
        if (keyspaces.containsKey(keyspace) && !(beginsEmpty && row.isKey())) {
            rows.add(keyspaces.get(keyspace), row);
        }
    }

    /**
     * Whether the cluster has data that no restore of this backup has begun to write. A keyspace with nothing but leases
     * then belongs to its clients, and a restore would end their leases.
     */
    private boolean isRunning() throws InterruptedException {
        SequencedMap<String, KeyspaceWriter> writers = writers();
        if (writers.isEmpty()) {
            return false;
        }
        KeyspaceWriter first = writers.firstEntry().getValue();
        if (first.check(false) instanceof Check.InUse) {
            return !(first.check(true) instanceof Check.Accepted);
        }
        for (KeyspaceWriter keyspace : writers.values()) {
            if (keyspace.check(false) instanceof Check.InUse) {
                return true;
            }
        }
        return Preconditions.lastingKey(stores).isPresent();
    }

    private boolean isOfWholeCluster() {
        return !backup.isSnapshotOfNamedKeyspace();
    }

    private SequencedMap<String, KeyspaceWriter> writers() {
        SequencedMap<String, KeyspaceWriter> writers = new LinkedHashMap<>();
        if (isOfWholeCluster() && !backup.keyspaces().isEmpty()) {
            writers.put(Contents.DEFAULT, writer(Contents.DEFAULT, Optional.empty()));
        }
        for (Contents.Keyspace keyspace : backup.keyspaces()) {
            if (!takesOnlyDefault || keyspace.name().equals(Contents.DEFAULT)) {
                writers.put(keyspace.name(), writer(keyspace.name(), keyspace.limits()));
            }
        }
        return writers;
    }

    private KeyspaceWriter writer(String name, Optional<BackupItem> limits) {
        var identity = takesOnlyDefault ? KeyspaceRestore.identity(backup.header(), name) : backup.header();
        return new KeyspaceWriter(stores, identity, name, limits, isOfWholeCluster() && !takesOnlyDefault);
    }

    /** A keyspace is in use. Only the missing keys of {@code /v1/kv} can be restored beside it. */
    private void leaveAlone(String name, String why, boolean separates) {
        if (!options.resumes() || !isOfWholeCluster()) {
            throw new RefusedException(refusal(name, why));
        }
        boolean comesThroughKv = name.equals(Contents.DEFAULT) && backup.sharesKeys() && !separates;
        if (comesThroughKv && backup.keysOfDefault() > 0) {
            notes.accept("the keyspace default is in use, so it keeps its revision, users and leases, and gets only the"
                    + " keys that /v1/kv can write");
        }
        boolean hasOwnKeys = !comesThroughKv
                && backup.keyspaces().stream().anyMatch(saved -> saved.name().equals(name) && saved.keys() > 0);
        if (hasOwnKeys) {
            conflicts.add("the keyspace " + name + " has other data or clients, and got none of its keys");
        }
    }

    private static String refusal(String keyspace, String why) {
        return "the backup has the keyspace " + keyspace
                + " of etcd's API, which this cluster does not accept. Nothing was sent: " + why;
    }

    /** Through {@code /v1/kv} alone these keys would come back without their leases, and never expire. Returns their number. */
    private int skipLeasedKeys() throws IOException {
        Set<String> leased = new HashSet<>();
        backup.read(file, (item, keyspace) -> {
            EtcdRow row = new EtcdRow(item.value());
            if (item.isOfKeyspace() && keyspace.equals(Contents.DEFAULT) && row.isKey() && row.lease() != 0) {
                row.name().ifPresent(leased::add);
            }
        });
        skipped.addAll(leased);
        return leased.size();
    }

    /** ETags and fencing tokens of the lost cluster must not repeat. A cluster that is not finalized cannot do that. */
    private void raiseRevisions() throws InterruptedException {
        Answer response = raise(backup.restoredAbove());
        if (!response.ok() && takesOnlyDefault) {
            notes.accept("ETags continue from this cluster's revision, and may repeat those of another cluster");
        } else if (!response.ok()) {
            notes.accept("revisions (ETags) and fencing tokens start over, so clients must read again before they"
                    + " compare: " + Problem.of(response).getMessage());
        }
    }

    private Answer raise(long revision) throws InterruptedException {
        Answer response = stores.send(new Call("POST", "/v1/revision?above=" + revision, Map.of(), Optional.empty()));
        if (response.status() == 429 || response.status() >= 500) {
            throw Problem.of(response);
        }
        return response;
    }
}
