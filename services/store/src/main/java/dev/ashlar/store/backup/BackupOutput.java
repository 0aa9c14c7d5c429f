package dev.ashlar.store.backup;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

import dev.ashlar.backup.file.Download;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.disk.PrivateFiles;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;

/** The backup file that a recovery writes. It gets its name only when it is complete and on the disk. */
final class BackupOutput {
    /** Writes the sections of all shards. */
    @FunctionalInterface
    interface Shards {
        void write(BackupOutput backup) throws IOException;
    }

    /** @param isCheckpoint whether the file is a checkpoint, which excludes nothing */
    record Form(ExcludedKeyspaces excluded, boolean isCheckpoint) {}

    private static final Duration NO_TIME_LIMIT = Duration.ofDays(365);

    private final OutputStream file;
    private final BackupHeader header;
    private final Form form;
    private final List<ShardSummary> summaries = new ArrayList<>();
    private final Consumer<String> warnings;
    /** Null before the first shard, and for a checkpoint. */
    private BackupWriter writer;

    /** @param header that of a complete backup */
    BackupOutput(OutputStream file, BackupHeader header, Form form, Consumer<String> warnings) {
        this.file = file;
        this.header = header;
        this.form = form;
        this.warnings = warnings;
    }

    /**
     * Writes the next shard.
     *
     * @param written receives the number of bytes after each write
     */
    ShardSummary shard(KvStateMachine state, int shard, LongConsumer written) throws IOException {
        if (form.isCheckpoint()) {
            summaries.add(checkpoint(state, shard, counting(file, written)));
        } else {
            try (KvView view = state.reader().view()) {
                // Release 0.1.0 cannot read the compact form, and can still serve a cluster without a key table.
                summaries.add(section(view, shard, state.reader().keyTable().exists(), written));
            }
        }
        return summaries.getLast();
    }

    private ShardSummary checkpoint(KvStateMachine state, int shard, OutputStream out) throws IOException {
        ShardManifest manifest = OfflineStates.manifest(state, shard);
        if (shard == 0) {
            CheckpointFile.writeHeader(out, header);
        }
        try (SnapshotFiles files = state.snapshot()) {
            if (state.reader().keyTable().isComplete()) {
                manifest = CleanCheckpoint.clean(files, shard, NO_TIME_LIMIT, () -> {});
            }
            SnapshotStream.write(files, out);
        }
        manifest.writeTo(out);
        return new ShardSummary(shard, manifest.revision(), manifest.keys(), 0, "");
    }

    private static OutputStream counting(OutputStream to, LongConsumer written) {
        return new FilterOutputStream(to) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                written.accept(length);
            }
        };
    }

    private List<ShardSummary> finish() throws IOException {
        if (form.isCheckpoint()) {
            CheckpointFile.writeEnd(file, header);
            return summaries;
        }
        return writer.finish();
    }

    /** The header waits for shard 0, which says whether the excluded keyspaces exist. */
    private ShardSummary section(KvView view, int shard, boolean compact, LongConsumer written) throws IOException {
        ExcludedKeyspaces excluded = form.excluded();
        if (writer == null) {
            ExcludedKeyspaces lacking = excluded.among(view.keyspaces().getKeyspacesList().stream()
                    .map(KeyspaceEntry::getName)
                    .toList());
            excluded.warnings(lacking).forEach(warnings);
            writer = new BackupWriter(
                    file,
                    new BackupHeader(
                            header.clusterId(), header.createdMs(), lacking.after(header.version()), header.shards()));
        }
        return writer.shard(out ->
                ShardExport.write(view, shard, new ShardExport.Form(compact, true, excluded), counting(out, written)));
    }

    static void checkAbsent(Path output) throws IOException {
        if (Files.exists(output)) {
            throw new IOException(output + " exists already; nothing was done");
        }
    }

    static List<ShardSummary> write(
            Path output, BackupHeader header, Form form, Consumer<String> warnings, Shards shards) throws IOException {
        return write(output, UnaryOperator.identity(), header, form, warnings, shards);
    }

    /** @param checked wraps the file's stream */
    static List<ShardSummary> write(
            Path output,
            UnaryOperator<OutputStream> checked,
            BackupHeader header,
            Form form,
            Consumer<String> warnings,
            Shards shards)
            throws IOException {
        Path part = Download.part(output);
        part.toFile().deleteOnExit(); // for Ctrl-C
        try {
            List<ShardSummary> summaries;
            try (FileChannel channel = PrivateFiles.ofProcess().create(part);
                    OutputStream file =
                            new BufferedOutputStream(checked.apply(Channels.newOutputStream(channel)), 1 << 20)) {
                BackupOutput backup = new BackupOutput(file, header, form, warnings);
                shards.write(backup);
                summaries = backup.finish();
            }
            try (FileChannel synced = FileChannel.open(part, StandardOpenOption.WRITE)) {
                synced.force(true);
            }
            Download.publish(part, output);
            return summaries;
        } finally {
            Files.deleteIfExists(part);
        }
    }
}
