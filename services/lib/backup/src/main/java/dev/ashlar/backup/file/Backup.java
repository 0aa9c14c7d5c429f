package dev.ashlar.backup.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardManifest;

/** What both kinds of backup file say about themselves: a logical backup, and a checkpoint. */
public sealed interface Backup permits Contents, Checkpoint {
    /** Reads a backup to its end. Fails unless it is complete and intact. */
    static Backup verify(InputStream stream, Progress progress) throws IOException {
        PushbackInputStream in = new PushbackInputStream(stream, CheckpointFile.START_BYTES);
        byte[] start = in.readNBytes(CheckpointFile.START_BYTES);
        in.unread(start);
        return CheckpointFile.begins(start) ? Checkpoint.verify(in, progress) : Contents.verify(in, progress);
    }

    static Backup verify(Path file, Progress progress) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            progress.expect("reading", Files.size(file));
            return verify(in, progress);
        }
    }

    /**
     * As {@link #verify}, but skips the data of a checkpoint, which a store or a conversion verifies before any use.
     */
    static Backup inspect(Path file, Progress progress) throws IOException {
        boolean isCheckpoint = false;
        if (Files.isRegularFile(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                isCheckpoint = CheckpointFile.begins(in.readNBytes(CheckpointFile.START_BYTES));
            }
        }
        return isCheckpoint ? Checkpoint.skim(file) : verify(file, progress);
    }

    /** The {@link #allKeys} of a file; empty if it is damaged or cannot be read. */
    static OptionalLong keysIn(Path file) {
        try {
            return OptionalLong.of(inspect(file, Progress.silent()).allKeys());
        } catch (IOException unreadable) {
            return OptionalLong.empty();
        }
    }

    BackupHeader header();

    /** Number of keys of {@code /v1/kv}. */
    long keys();

    /** Number of keys in all keyspaces, without those of a {@code default} that only {@code /v1/kv} has written. */
    long etcdKeys();

    /** Number of keys that count in both {@link #keys} and {@link #etcdKeys}. */
    long keysInBothCounts();

    /** The value of {@link Contents#RESTORE_MARK}. */
    Optional<String> restoreMark();

    /** Number of keys of both APIs, where a shared key counts once. */
    default long allKeys() {
        return keys() + etcdKeys() - keysInBothCounts();
    }

    /**
     * Why this backup must not take the place of an older one, as a predicate such as "has no keys"; empty if it may.
     * The cluster that replaces a lost one is often backed up before it has been restored. Since 0.7.0, only the
     * file of a cluster below data format 4 can have the mark of a restore that has begun.
     */
    default Optional<String> shortcoming() {
        if (isPartlyRestored()) {
            return Optional.of("comes from a partly restored cluster");
        }
        return allKeys() > (restoreMark().isPresent() ? 1 : 0) ? Optional.empty() : Optional.of("has no keys");
    }

    default boolean isPartlyRestored() {
        return restoreMark()
                .filter(state -> state.startsWith(ShardManifest.RESTORE_BEGUN))
                .isPresent();
    }

    /** What a partial backup lacks, as a predicate. */
    default Optional<String> omission() {
        ExcludedKeyspaces excluded = ExcludedKeyspaces.of(header());
        return excluded.isEmpty() ? Optional.empty() : Optional.of("lacks " + excluded.words());
    }

    /** Why an older backup is the better source of one keyspace, or of everything if none is named. */
    default Optional<String> unfitFor(Optional<String> keyspace) {
        boolean matters =
                keyspace.map(ExcludedKeyspaces.of(header()).names()::contains).orElse(true);
        return shortcoming().or(() -> omission().filter(_ -> matters));
    }
}
