package dev.ashlar.common.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Version 2 of the backup file (docs/backup-format.md): a header, then the RocksDB files and the {@link ShardManifest}
 * of each shard, then an end.
 */
public final class CheckpointFile {
    public static final int FORMAT_VERSION = 2;

    /** Number of leading bytes that {@link #begins} needs to recognize a checkpoint. */
    public static final int START_BYTES = BackupWriter.MAGIC.length + Short.BYTES;

    /** Consumes the files of a shard, which are the records of one snapshot stream. */
    @FunctionalInterface
    public interface ShardFiles {
        void read(int shard, InputStream in) throws IOException;
    }

    private CheckpointFile() {}

    public static boolean begins(byte[] start) {
        return Arrays.equals(start, BackupWriter.start(FORMAT_VERSION));
    }

    public static void writeHeader(OutputStream out, BackupHeader header) throws IOException {
        BackupWriter.writeHeader(out, FORMAT_VERSION, header);
    }

    public static void writeEnd(OutputStream out, BackupHeader header) throws IOException {
        end(header).writeTo(out);
        out.flush();
    }

    private static Frame end(BackupHeader header) {
        return Frame.of(Frame.END, fields -> {
            ItemCodec.text(fields, header.clusterId());
            fields.writeLong(header.createdMs());
        });
    }

    public static BackupHeader readHeader(InputStream in) throws IOException {
        if (BackupReader.version(in) != FORMAT_VERSION) {
            throw new BackupException("this is a logical backup, not a checkpoint");
        }
        return BackupReader.header(new Frame.Reader(in).next());
    }

    /** Reads everything after the header. The file is known to be complete only when this method returns normally. */
    public static List<ShardManifest> readShards(InputStream in, BackupHeader header, ShardFiles files)
            throws IOException {
        List<ShardManifest> shards = new ArrayList<>();
        for (int shard = 0; shard < header.shards(); shard++) {
            shards.add(readShard(in, shard, files));
        }
        Frame end = new Frame.Reader(in).next();
        if (end.type() != Frame.END || !end.hasPayload(end(header).bytes()) || in.read() >= 0) {
            throw new BackupException("the end of the file does not match its header: the backup is damaged");
        }
        return shards;
    }

    public static ShardManifest readShard(InputStream in, int shard, ShardFiles files) throws IOException {
        try {
            files.read(shard, in);
        } catch (EOFException cut) {
            throw new BackupException("the backup ends too early: it was interrupted");
        }
        return ShardManifest.read(in, shard);
    }

    /**
     * The ID under which a keyspace that was seeded from this checkpoint records its restore. A logical backup
     * converted from the checkpoint has a different ID.
     */
    public static String restoreId(BackupHeader header) {
        return header.clusterId() + "." + header.createdMs() + ".seed";
    }
}
