package dev.ashlar.backup.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.SnapshotRecords;

/** The header and the manifests of a {@link CheckpointFile}. Reading it reads no rows. */
public record Checkpoint(BackupHeader header, List<ShardManifest> shards) implements Backup {
    private static final int SEEDED_FORMAT_MIN = 4;

    static Checkpoint verify(InputStream in, Progress progress) throws IOException {
        return read(progress.counting(in), true).reported(progress);
    }

    static Checkpoint skim(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, false);
        }
    }

    private static Checkpoint read(InputStream in, boolean readsData) throws IOException {
        BackupHeader header = CheckpointFile.readHeader(in);
        SnapshotRecords records = new SnapshotRecords(in);
        return new Checkpoint(header, CheckpointFile.readShards(in, header, (_, _) -> records.check(readsData)));
    }

    Checkpoint reported(Progress progress) {
        progress.add(allKeys(), 0);
        progress.done();
        return this;
    }

    /** Whether the rows have a data format from which a cluster can start. */
    public boolean canSeed() {
        return shards.stream().allMatch(shard -> shard.dataFormat() >= SEEDED_FORMAT_MIN);
    }

    public Set<String> keyspaces() {
        return shards.getFirst().keyspaces().keySet();
    }

    @Override
    public long keys() {
        return shards.stream().mapToLong(ShardManifest::keys).sum();
    }

    @Override
    public long etcdKeys() {
        return shards.getFirst().keyspaces().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    @Override
    public long keysInBothCounts() {
        return shards.size() == 1
                ? Math.min(keys(), shards.getFirst().keyspaces().getOrDefault(Contents.DEFAULT, 0L))
                : 0;
    }

    @Override
    public Optional<String> restoreMark() {
        return shards.stream()
                .map(ShardManifest::restoreMark)
                .filter(mark -> !mark.isEmpty())
                .findFirst();
    }
}
