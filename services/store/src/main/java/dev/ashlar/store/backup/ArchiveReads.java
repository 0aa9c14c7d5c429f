package dev.ashlar.store.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

import dev.ashlar.backup.archive.ArchivedEntry;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.Position;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.raft.CommittedLog;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/** Reads marks, entries and checkpoints of a local replica for the archiver. Blocks; platform threads only. */
final class ArchiveReads {
    /** Size from which a page of entries ends. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int PAGE_ENTRIES_MAX = 4_096;

    /** The entries, the buffer in which they are encoded, and the response. */
    private static final int COPIES = 3;

    private static final int SLICE_BYTES = 64 << 10;
    private static final long MEMORY_WAIT_MS = 3_000;

    private final Replicas replicas;
    private final Account memory;
    private final Path dataDirectory;
    private final long freeBytesMin;

    /** @param freeBytesMin free disk space below which no checkpoint is kept */
    ArchiveReads(Replicas replicas, Account memory, Path dataDirectory, long freeBytesMin) {
        this.replicas = replicas;
        this.memory = memory;
        this.dataDirectory = dataDirectory;
        this.freeBytesMin = freeBytesMin;
    }

    /** The commit index of a leader, after a read barrier: a deposed leader gives no mark. */
    Mark mark(Replica replica) throws IOException {
        ReplicaCheck check = replicas.lastCheck(replica);
        ShardSections.confirm(replica, Scope.NONE);
        CommittedLog log = replica.group().committedLog();
        long index = log.lastIndex();
        if (!replica.leads()) {
            throw LeaderWait.noLeader(replica.shard(), "this store has lost the leadership");
        }
        // A partly restored cluster has nothing to recover. A partly restored keyspace must not stop the marks.
        try (KvView view = replica.kv().view()) {
            ShardExport.checkThatClusterIsNotRestored(view);
        }
        long checksum = check.index() == 0 ? 0 : HexFormat.fromHexDigitsToLong(check.checksum());
        return new Mark(position(log, index), replicas.format(), check.index(), checksum);
    }

    /** Writes a page of committed entries, which every replica has with the same bytes. */
    void writeEntries(Replica replica, long after, long until, OutputStream out) throws IOException {
        CommittedLog log = replica.group().committedLog();
        long last = Math.min(until, log.lastIndex());
        if (last <= after) {
            throw new ApiException(
                    ErrorCode.STALE,
                    "shard " + replica.shard() + " has not committed entry " + (after + 1) + " on this store");
        }
        try (Reservation reserved = reserve()) {
            byte[] page =
                    page(log, after, Math.min(last - after, PAGE_ENTRIES_MAX)).encode();
            reserved.resize(page.length);
            for (int at = 0; at < page.length; at += SLICE_BYTES) {
                out.write(page, at, Math.min(SLICE_BYTES, page.length - at));
            }
        }
    }

    private static EntryRun page(CommittedLog log, long after, long entriesMax) throws IOException {
        Position start = position(log, after);
        List<ArchivedEntry> entries = new ArrayList<>();
        for (long bytes = 0;
                entries.size() < entriesMax && bytes < PAGE_BYTES;
                bytes += entries.getLast().bytes()) {
            long index = after + entries.size() + 1;
            entries.add(read(log, index)
                    .orElseThrow(
                            () -> new ApiException(ErrorCode.COMPACTED, "this store has released entry " + index)));
        }
        return new EntryRun(start, entries);
    }

    private static Position position(CommittedLog log, long index) throws IOException {
        return read(log, index).map(entry -> entry.at(index)).orElseGet(() -> Position.unknown(index));
    }

    private static Optional<ArchivedEntry> read(CommittedLog log, long index) throws IOException {
        return log.read(index).map(entry -> new ArchivedEntry(entry.term(), entry.type(), entry.payload()));
    }

    private Reservation reserve() {
        try {
            return memory.reserve(Resource.RESPONSE_BYTES, (long) COPIES * PAGE_BYTES, MEMORY_WAIT_MS)
                    .join();
        } catch (CompletionException late) {
            throw new ApiException(ErrorCode.TOO_MANY_REQUESTS, "the memory for responses is in use", 1_000);
        }
    }

    /**
     * Writes a checkpoint with every entry that was committed before the call, and returns its index.
     *
     * @param isBackup whether the checkpoint is cleaned, its manifest follows, and an unfinished restore refuses it.
     *     The archiver's checkpoint stays exact, since the log is replayed on it
     */
    long writeCheckpoint(Replica replica, boolean isBackup, OutputStream out) throws IOException {
        if (!replica.mayAnswerReads()) {
            throw LeaderWait.noLeader(replica.shard(), "the replica on this store is damaged, or does not vote yet");
        }
        checkDiskSpace();
        ShardSections.confirm(replica, Scope.ALL);
        if (isBackup) {
            try (KvView view = replica.kv().view()) {
                ShardExport.checkThatNothingIsRestored(view);
            }
        }
        try (SnapshotFiles files = replica.group().checkpoint()) {
            Optional<ShardManifest> manifest = isBackup
                    ? Optional.of(CleanCheckpoint.clean(
                            files, replica.shard(), CleanCheckpoint.TIME_MAX, this::checkDiskSpace))
                    : Optional.empty();
            SnapshotStream.write(files, new FilterOutputStream(out) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    checkDiskSpace();
                    out.write(bytes, offset, length);
                }
            });
            if (manifest.isPresent()) {
                manifest.get().writeTo(out);
            }
            return files.index();
        }
    }

    /** Runs before each write, so it avoids {@code Files.getFileStore}, which parses the whole mount table. */
    private void checkDiskSpace() {
        if (dataDirectory.toFile().getUsableSpace() < freeBytesMin) {
            throw new ApiException(
                    ErrorCode.DISK_FULL, "the disk of this store has too little space to keep a checkpoint");
        }
    }
}
