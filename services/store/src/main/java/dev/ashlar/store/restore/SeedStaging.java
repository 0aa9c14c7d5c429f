package dev.ashlar.store.restore;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.PrivateFiles;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.backup.OfflineStates;
import dev.ashlar.store.config.HistoryRetention;
import dev.ashlar.store.kv.EmptySeedShard;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.SeedReset;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.Seed;

/** Writes a store's {@link Seed}, from a checkpoint or empty. Blocks. */
record SeedStaging(Seed seed, int shards, long freeBytesMin) {
    /** 5,000 keyspaces with the longest names and limits need about 1.5 MiB. */
    private static final int EMPTY_SEED_BYTES_MAX = 2 << 20;

    private static final int RESTORE_ID_CHARS_MAX = 100;

    /** @param revision of the seed's shards; for a checkpoint, including the write of the restore's record */
    record Staged(String restoreId, long revision) {}

    /**
     * Unpacks a checkpoint, compares each shard with its manifest, and resets it.
     *
     * @param mark the value of the key that records the restore
     * @param isAboveCluster whether a data format is newer than that of the cluster
     */
    Staged checkpoint(InputStream file, Optional<String> mark, IntPredicate isAboveCluster) throws IOException {
        BackupHeader header = CheckpointFile.readHeader(file);
        if (header.shards() != shards) {
            throw new BackupException("it has " + header.shards() + " shards, and the cluster has " + shards);
        }
        List<ShardManifest> manifests = CheckpointFile.readShards(
                file,
                header,
                (shard, in) -> SnapshotStream.read(
                        in, PrivateFiles.ofProcess().createDirectories(seed.shard(shard)), freeBytesMin));
        checkFormat(manifests.stream().mapToInt(ShardManifest::dataFormat).max().orElseThrow(), isAboveCluster);
        long nowMs = System.currentTimeMillis();
        long revision = BackupReader.revisionAfter(
                manifests.stream().mapToLong(ShardManifest::revision).max().orElseThrow(), nowMs);
        long stagedRevision = revision;
        try (OfflineStates states = new OfflineStates()) {
            for (ShardManifest saved : manifests) {
                int shard = saved.shard();
                try (KvStateMachine state = open(states, saved)) {
                    ShardManifest found = OfflineStates.manifest(state, shard);
                    if (found.revision() != saved.revision()
                            || found.keys() != saved.keys()
                            || !found.keyspaces().equals(saved.keyspaces())) {
                        throw new BackupException(
                                "the keys of shard " + shard + " do not match its manifest: the backup is damaged");
                    }
                    new SeedReset(state, shard == Replicas.KEYSPACES)
                            .run(CheckpointFile.restoreId(header), nowMs, revision, markIn(shard, mark));
                    stagedRevision = Math.max(stagedRevision, state.reader().revision());
                }
            }
        }
        return new Staged(CheckpointFile.restoreId(header), stagedRevision);
    }

    private static void checkFormat(int format, IntPredicate isAboveCluster) throws BackupException {
        if (format >= DataDirectory.FORMAT_5 && isAboveCluster.test(format)) {
            throw new BackupException("it has data format " + format
                    + ", which not all processes of the cluster read. Run this version on all stores and"
                    + " coordinators; `ashlar status` shows their versions");
        }
    }

    /** Writes the {@link EmptySeed} that the JSON describes. The other parameters are as in {@link #checkpoint}. */
    Staged empty(InputStream json, Optional<String> mark, IntPredicate isAboveCluster) throws IOException {
        EmptySeed empty = parse(json.readNBytes(EMPTY_SEED_BYTES_MAX));
        if (empty.keyspaces().stream().anyMatch(each -> !each.retention().isEmpty())) {
            checkFormat(DataDirectory.FORMAT_5, isAboveCluster);
        }
        long nowMs = System.currentTimeMillis();
        try (OfflineStates states = new OfflineStates()) {
            for (int shard = 0; shard < shards; shard++) {
                try (KvStateMachine state =
                        states.open(PrivateFiles.ofProcess().createDirectories(seed.shard(shard)))) {
                    EmptySeedShard written = new EmptySeedShard(state, shards, nowMs);
                    if (shard == Replicas.KEYSPACES) {
                        written.closeKeyspaces(empty);
                    }
                    written.finish(markIn(shard, mark));
                }
            }
        }
        return new Staged(empty.restoreId(), BackupReader.revisionAfter(0, nowMs));
    }

    private static EmptySeed parse(byte[] body) throws BackupException {
        EmptySeed seed;
        try {
            seed = new EmptySeed(new JsonObject(Buffer.buffer(body))
                    .getJsonArray("keyspaces").stream()
                            .map(JsonObject.class::cast)
                            .map(each -> new EmptySeed.Keyspace(
                                    Objects.requireNonNull(each.getString("name")),
                                    Objects.requireNonNull(each.getString("backup")),
                                    each.getLong("quota_bytes"),
                                    each.getInteger("requests_per_s"),
                                    Objects.requireNonNull(each.getString("retention", ""))))
                            .toList());
        } catch (RuntimeException malformed) {
            throw new BackupException("the body must be JSON of at most " + EMPTY_SEED_BYTES_MAX
                    + " bytes, with 'keyspaces' that have 'name', 'backup', 'quota_bytes' and 'requests_per_s'");
        }
        if (seed.keyspaces().isEmpty() || !seed.keyspaces().stream().allMatch(SeedStaging::isValid)) {
            throw new BackupException("there must be a keyspace, and each needs a valid name, valid limits, and"
                    + " a 'backup' of 1 to " + RESTORE_ID_CHARS_MAX + " characters");
        }
        return seed;
    }

    private static boolean isValid(EmptySeed.Keyspace keyspace) {
        return Keyspaces.isName(keyspace.name())
                && !keyspace.restoreId().isEmpty()
                && keyspace.restoreId().length() <= RESTORE_ID_CHARS_MAX
                && keyspace.quotaBytes() >= 0
                && keyspace.requestsPerS() >= 0
                && (keyspace.retention().isEmpty()
                        || HistoryRetention.of(keyspace.retention()).isPresent());
    }

    private Optional<String> markIn(int shard, Optional<String> mark) {
        return mark.filter(_ -> ShardHash.shardOf(ShardManifest.RESTORE_MARK, shards) == shard);
    }

    private KvStateMachine open(OfflineStates states, ShardManifest saved) throws IOException {
        try {
            return states.open(seed.shard(saved.shard()));
        } catch (StateDamagedException unreadable) {
            throw new BackupException("shard " + saved.shard() + ", which RocksDB " + saved.rocksDb()
                    + " has written, cannot be opened (" + unreadable.getMessage()
                    + "). If that is a newer version, restore with the release that made the backup");
        }
    }
}
