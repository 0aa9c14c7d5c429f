package dev.ashlar.backup.restore;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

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
import dev.ashlar.common.error.ErrorCode;

/** Writes a checkpoint as the {@link Seeding seed} of a cluster, and knows what the cluster must have then. Not thread-safe. */
final class CheckpointWriter {
    final String restoreId;

    private final ApiClient stores;
    private final Path file;
    private final Checkpoint backup;
    private final Conversion conversion;
    private final Tally tally;
    /** Revision of the staged seed; empty unless this object has sent it. */
    private OptionalLong seedRevision = OptionalLong.empty();

    private Map<String, Target.Listed> listed = Map.of();
    private Optional<Path> converted = Optional.empty();

    CheckpointWriter(ApiClient stores, Path file, Checkpoint backup, Conversion conversion, Tally tally) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.conversion = conversion;
        this.tally = tally;
        this.restoreId = CheckpointFile.restoreId(backup.header());
    }

    /** The checkpoint as a logical backup. The first call converts it. */
    Path converted() throws IOException, InterruptedException {
        if (converted.isEmpty()) {
            converted = Optional.of(conversion.run(file));
        }
        return converted.get();
    }

    /** Returns false if the store has run out of space. The cluster then still waits. */
    boolean send(Seeding seeding, URI store, Progress progress) throws IOException, InterruptedException {
        tally.notes.accept("seeding the cluster through " + store);
        progress.expect("sending", Files.size(file));
        Answer response;
        try (InputStream in = Files.newInputStream(file)) {
            response = seeding.send(store, progress.counting(in));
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

    /** Only a shard that began from its seed has a revision above the saved one. */
    boolean isEveryShardSeeded(JsonValue view) {
        int seeded = 0;
        for (JsonValue shard : view.path("shards")) {
            long saved = backup.shards().get(shard.path("shard").asInt()).revision();
            seeded += shard.path("revision").asLong() > saved ? 1 : 0;
        }
        return seeded == backup.shards().size();
    }

    /** Binds all later requests to the keyspaces that the cluster has now. */
    void bindKeyspaces() throws InterruptedException {
        listed = Survey.list(stores);
    }

    /** A keyspace that the seed has closed and written. */
    KeyspaceWriter keyspace(String name) {
        KeyspaceWriter keyspace = new KeyspaceWriter(rows(name), restoreId);
        keyspace.expectKeys(savedKeys(name));
        return keyspace;
    }

    /**
     * Fails if the count lacks keys of the checkpoint. The manifest also counts the keys of a lease that was being revoked,
     * which the seeding deletes, and keys that have expired since. So only the converted file can prove that keys are
     * missing, or that none is.
     */
    void check(String name, KeyspaceRows.Count found, Request request) throws IOException, InterruptedException {
        long fewer = savedKeys(name) + addedRecords(name, backup) - found.keys();
        if (fewer <= 0 || (isKeyTable(name) && mayHaveExpired(fewer))) {
            return;
        }
        try {
            Contents saved = Contents.verify(converted(), Progress.silent());
            long missing = saved.lastingKeys(name) + addedRecords(name, saved) - (found.keys() - found.expiring());
            if (missing > 0) {
                throw new RefusedException("the keyspace " + name + " lacks " + missing + " keys of the checkpoint, so"
                        + " the keys stay closed. Start the cluster with empty disks, and repeat the restore.");
            }
        } catch (Conversion.ImpossibleException impossible) {
            throw new RefusedException("the keyspace " + name + " has " + fewer + " keys fewer than the checkpoint"
                    + " lists, so the keys stay closed until it is known that those have expired: "
                    + impossible.getMessage() + ". Then "
                    + (request.isJob() ? "repeat the restore" : "run " + request.resumeCommand()) + ".");
        }
    }

    /** A keyspace that this attempt has not opened was opened by an earlier one, or was deleted. */
    void reportDeleted(Set<String> opened, CommandLines commands) throws InterruptedException {
        for (String name : new TreeSet<>(backup.keyspaces())) {
            if (!opened.contains(name) && !rows(name).restoreId().equals(restoreId)) {
                tally.etcdKeys -= backup.shards().getFirst().keyspaces().get(name);
                tally.conflicts.add("the keyspace " + name + " was deleted during the restore. Restore it again with "
                        + commands.restore(Request.Selection.whole(name, name), false));
            }
        }
    }

    private KeyspaceRows rows(String name) {
        return new KeyspaceRows(
                stores, name, listed.getOrDefault(name, Target.Listed.UNKNOWN).number());
    }

    private long savedKeys(String name) {
        return isKeyTable(name)
                ? backup.keys()
                : backup.shards().getFirst().keyspaces().get(name);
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

    /** While the keys are closed, each change of the shard's revision is the end of a ttl. */
    private boolean mayHaveExpired(long keys) throws InterruptedException {
        if (seedRevision.isEmpty()) {
            return false;
        }
        JsonValue shard = Survey.view(stores).path("shards").iterator().next();
        return shard.path("revision").asLong() - seedRevision.getAsLong() >= keys;
    }
}
