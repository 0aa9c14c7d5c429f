package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.SeedReset;
import dev.ashlar.store.replica.Replicas;
import dev.ashlar.store.replica.Seed;

/** Unpacks a checkpoint into a store's {@link Seed}, compares each shard with its manifest, and resets it. Blocks. */
record SeedStaging(Seed seed, int shards, long freeBytesMin) {
    /** @param mark the value of the restore Job's key */
    BackupHeader stage(InputStream file, Optional<String> mark) throws IOException {
        BackupHeader header = CheckpointFile.readHeader(file);
        if (header.shards() != shards) {
            throw new BackupException("it has " + header.shards() + " shards, and the cluster has " + shards);
        }
        List<ShardManifest> manifests = CheckpointFile.readShards(
                file,
                header,
                (shard, in) -> SnapshotStream.read(in, Files.createDirectories(seed.shard(shard)), freeBytesMin));
        long nowMs = System.currentTimeMillis();
        long revision = BackupReader.revisionAfter(
                manifests.stream().mapToLong(ShardManifest::revision).max().orElseThrow(), nowMs);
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
                            .run(
                                    CheckpointFile.restoreId(header),
                                    nowMs,
                                    revision,
                                    mark.filter(_ -> ShardHash.shardOf(ShardManifest.RESTORE_MARK, shards) == shard));
                }
            }
        }
        return header;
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
