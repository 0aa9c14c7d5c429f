package dev.ashlar.store.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import dev.ashlar.backup.file.Download;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.store.kv.KvView;

/** The backup file that a recovery writes. It gets its name only when it is complete and on the disk. */
final class BackupOutput {
    /** Writes the sections of all shards. */
    @FunctionalInterface
    interface Shards {
        void write(BackupOutput backup) throws IOException;
    }

    private final OutputStream file;
    private final BackupHeader header;
    private final ExcludedKeyspaces excluded;
    private final Consumer<String> warnings;
    /** Null before the first shard. */
    private BackupWriter writer;

    /** @param header that of a complete backup */
    BackupOutput(OutputStream file, BackupHeader header, ExcludedKeyspaces excluded, Consumer<String> warnings) {
        this.file = file;
        this.header = header;
        this.excluded = excluded;
        this.warnings = warnings;
    }

    /** Writes the next shard. The header waits for shard 0, which says whether the excluded keyspaces exist. */
    ShardSummary shard(KvView view, int shard, boolean compact, UnaryOperator<OutputStream> filter) throws IOException {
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
                ShardExport.write(view, shard, new ShardExport.Form(compact, true, excluded), filter.apply(out)));
    }

    static void checkAbsent(Path output) throws IOException {
        if (Files.exists(output)) {
            throw new IOException(output + " exists already; nothing was done");
        }
    }

    static List<ShardSummary> write(
            Path output, BackupHeader header, ExcludedKeyspaces excluded, Consumer<String> warnings, Shards shards)
            throws IOException {
        Path part = Download.part(output);
        part.toFile().deleteOnExit(); // for Ctrl-C
        try {
            List<ShardSummary> summaries;
            try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(part), 1 << 20)) {
                BackupOutput backup = new BackupOutput(file, header, excluded, warnings);
                shards.write(backup);
                summaries = backup.writer.finish();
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
