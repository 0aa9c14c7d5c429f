package dev.ashlar.store.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveException;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.LogObject;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.RecoveryTarget;
import dev.ashlar.backup.archive.Times;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.legacy.Formats1To3;

/**
 * Makes a backup of a past time from an archive (docs/operations/restore.md). It unpacks the checkpoints of the
 * target's base, applies the log objects up to the target's cut with the state machine of the stores,
 * and exports the result. Anything damaged or missing ends it without a file.
 */
final class ArchiveRecovery {
    private static final long CACHE_BYTES = 64L << 20;

    /** Each log object has all shards, so shards are replayed together. This limits their disk space and open files. */
    private static final int SHARDS_AT_ONCE = 16;

    private final Archive archive;
    private final RecoveryTarget target;
    private final BackupOutput.Form form;
    private final Consumer<String> out;
    private final long progressNanos;
    private long printedNanos = System.nanoTime();

    /** @param progressEvery interval of the lines of progress during a long step */
    ArchiveRecovery(
            Archive archive,
            RecoveryTarget target,
            BackupOutput.Form form,
            Consumer<String> out,
            Duration progressEvery) {
        this.archive = archive;
        this.target = target;
        this.form = form;
        this.out = out;
        this.progressNanos = progressEvery.toNanos();
    }

    /**
     * Writes the backup. Blocks.
     *
     * @param work directory in which the states are replayed
     */
    void run(Path output, Path work) throws IOException {
        ObjectName.Base base = target.base();
        List<ObjectName.Log> logs = archive.logsOf(target);
        Cut cut = archive.read(logs.getLast()).cuts().stream()
                .filter(each -> each.answeredMs() <= target.timeMs())
                .reduce((_, later) -> later)
                .orElseThrow(() -> new ArchiveException(logs.getLast().key() + " lacks the target's cut"));
        checkFormat(cut);
        List<Archive.Digest> digests = archive.read(base);
        out.accept("timeline " + base.chain().timelineName() + ": the base of " + Times.text(base.usableMs()) + " and "
                + logs.size() + " log objects");
        try (ScratchDirectory scratch = new ScratchDirectory(work);
                RocksResources resources = new RocksResources(RocksResources.Budget.of(CACHE_BYTES, CACHE_BYTES))) {
            BackupHeader header =
                    new BackupHeader(base.chain().clusterId(), cut.answeredMs(), RecoverCommand.WORD, base.shards());
            var unused = BackupOutput.write(output, header, form, out, backup -> {
                for (int first = 0; first < base.shards(); first += SHARDS_AT_ONCE) {
                    SortedMap<Integer, ShardReplay> shards = new TreeMap<>();
                    Path directory = scratch.resolve("from-" + first);
                    try {
                        RowCache cache = new RowCache();
                        for (int shard = first; shard < Math.min(base.shards(), first + SHARDS_AT_ONCE); shard++) {
                            Path state = unpack(shard, digests.get(shard), directory);
                            shards.put(
                                    shard,
                                    new ShardReplay(
                                            shard,
                                            KvStateMachine.open(resources, cache, new Formats1To3(), state),
                                            cut.marks().get(shard),
                                            this::counter));
                        }
                        replay(logs, shards);
                        export(shards, backup);
                    } finally {
                        for (ShardReplay shard : shards.values()) {
                            shard.close();
                        }
                    }
                    FileTree.delete(directory);
                }
            });
        }
    }

    /** The state machine skips a command that it does not know, so it must not get the entries of a newer version. */
    static void checkFormat(Cut cut) throws ArchiveException {
        int format = cut.marks().stream().mapToInt(Mark::format).max().orElse(0);
        if (format > DataDirectory.FORMAT) {
            throw new ArchiveException(
                    "the archive has data format " + format + " at that time, and this version reads up to "
                            + DataDirectory.FORMAT + ": recover with the version of the cluster");
        }
    }

    private Path unpack(int shard, Archive.Digest digest, Path parent) throws IOException {
        Path state = Files.createDirectories(parent.resolve("shard-" + shard));
        LongConsumer read = counter(
                String.format(Locale.ROOT, "shard %d: reading the checkpoint of %.1f MB", shard, digest.bytes() / 1e6));
        archive.read(
                target.base().checkpoint(shard),
                digest,
                in -> SnapshotStream.read(
                        new FilterInputStream(in) {

                            @Override
                            public int read(byte[] into, int offset, int length) throws IOException {
                                int count = in.read(into, offset, length);
                                read.accept(Math.max(0, count));

                                return count;
                            }
                        },
                        state));
        return state;
    }

    private void replay(List<ObjectName.Log> logs, SortedMap<Integer, ShardReplay> shards) throws IOException {
        long total = shards.values().stream().mapToLong(ShardReplay::total).sum();
        for (ObjectName.Log name : logs) {
            LogObject log = archive.read(name);
            for (Map.Entry<Integer, ShardReplay> shard : shards.entrySet()) {
                shard.getValue().apply(log.runs().get(shard.getKey()));
            }
            progress(() -> "replay: "
                    + shards.values().stream().mapToLong(ShardReplay::applied).sum() + " of " + total + " entries, at "
                    + Times.text(name.fromMs()));
        }
    }

    private void export(SortedMap<Integer, ShardReplay> shards, BackupOutput backup) throws IOException {
        for (Map.Entry<Integer, ShardReplay> each : shards.entrySet()) {
            ShardReplay shard = each.getValue();
            out.accept("shard " + each.getKey() + ": " + shard.applied() + " entries replayed; " + shard.evidence());
            var unused = shard.export(backup);
        }
    }

    /** Counts the bytes of a step, and reports them. */
    private LongConsumer counter(String step) {
        AtomicLong bytes = new AtomicLong();
        return more -> {
            bytes.addAndGet(more);
            progress(() -> String.format(Locale.ROOT, "%s, %.1f MB done", step, bytes.get() / 1e6));
        };
    }

    private void progress(Supplier<String> line) {
        if (System.nanoTime() - printedNanos >= progressNanos) {
            printedNanos = System.nanoTime();
            out.accept(line.get());
        }
    }
}
