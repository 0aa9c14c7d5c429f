package dev.ashlar.store.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import dev.ashlar.backup.file.Download;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSummary;

/** The backup file that a recovery writes. It gets its name only when it is complete and on the disk. */
final class BackupOutput {
    /** Writes the sections of all shards. */
    @FunctionalInterface
    interface Shards {
        void write(BackupWriter backup) throws IOException;
    }

    private BackupOutput() {}

    static void checkAbsent(Path output) throws IOException {
        if (Files.exists(output)) {
            throw new IOException(output + " exists already; nothing was done");
        }
    }

    static List<ShardSummary> write(Path output, BackupHeader header, Shards shards) throws IOException {
        Path part = Download.part(output);
        part.toFile().deleteOnExit(); // for Ctrl-C
        try {
            List<ShardSummary> summaries;
            try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(part), 1 << 20)) {
                BackupWriter backup = new BackupWriter(file, header);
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
