package dev.ashlar.common.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a backup: the header, the sections of all shards in order, the manifest, and a hash of everything. A file
 * without {@link #finish} is not a valid backup, and every reader refuses it. Not thread-safe.
 */
public final class BackupWriter {
    static final byte[] MAGIC = "ASHLARBK".getBytes(StandardCharsets.US_ASCII);

    /** Version of the logical file. */
    public static final int FORMAT_VERSION = 1;

    private final Counted counted;
    private final DigestOutputStream out;
    private final BackupHeader header;
    private final List<ShardSummary> shards = new ArrayList<>();

    /** Writes the header. {@code out} should be buffered, and stays open. */
    public BackupWriter(OutputStream out, BackupHeader header) throws IOException {
        this.counted = new Counted(out);
        this.out = new DigestOutputStream(counted, Sha256.digest());
        this.header = header;
        writeHeader(this.out, FORMAT_VERSION, header);
    }

    static byte[] start(int version) {
        return ByteBuffer.allocate(MAGIC.length + Short.BYTES)
                .put(MAGIC)
                .putShort((short) version)
                .array();
    }

    static void writeHeader(OutputStream out, int version, BackupHeader header) throws IOException {
        out.write(start(version));
        Frame.of(Frame.HEADER, fields -> {
                    ItemCodec.text(fields, header.clusterId());
                    fields.writeLong(header.createdMs());
                    ItemCodec.text(fields, header.version());
                    fields.writeInt(header.shards());
                })
                .writeTo(out);
    }

    /** Writes the section of a shard. */
    @FunctionalInterface
    public interface Section {
        ShardSummary write(OutputStream out) throws IOException;
    }

    /** Adds the next shard, with a section written by this process. */
    public ShardSummary shard(Section section) throws IOException {
        ShardSummary summary = section.write(out);
        shards.add(summary);
        return summary;
    }

    /**
     * Adds the next shard, with a section that another process wrote with {@link ShardSection}. Verifies only the
     * frames: the hash of the section protects its items all the way to the reader of the backup.
     */
    public ShardSummary shard(int shard, InputStream from) throws IOException {
        SectionCheck check = new SectionCheck(shard, SectionCheck.Depth.FRAMES);
        Frame.Reader frames = new Frame.Reader(from);
        while (!check.finished()) {
            check.take(frames.copyNext(out));
        }
        shards.add(check.summary());
        return check.summary();
    }

    /** Writes the manifest and the hash, and returns the manifest. */
    public List<ShardSummary> finish() throws IOException {
        if (shards.size() != header.shards()) {
            throw new IllegalStateException(shards.size() + " of " + header.shards() + " shards were written");
        }
        manifest(header, shards).writeTo(out);
        Frame.of(Frame.END, fields -> fields.write(Sha256.soFar(out.getMessageDigest())))
                .writeTo(out);
        out.flush();
        return List.copyOf(shards);
    }

    static Frame manifest(BackupHeader header, List<ShardSummary> shards) {
        return Frame.of(Frame.MANIFEST, fields -> {
            ItemCodec.text(fields, header.clusterId());
            fields.writeInt(shards.size());
            for (ShardSummary shard : shards) {
                ShardSection.writeSummary(fields, shard);
            }
        });
    }

    /** Like {@link #finish}, but also appends the {@link SnapshotEnd} that etcd's clients expect of a snapshot. */
    public void finishAsSnapshot() throws IOException {
        finish();
        SnapshotEnd.write(counted, counted.bytes, out.getMessageDigest());
        counted.flush();
    }

    /** Stream that counts its bytes. */
    private static final class Counted extends FilterOutputStream {
        private long bytes;

        Counted(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
            bytes++;
        }

        @Override
        public void write(byte[] many, int from, int length) throws IOException {
            out.write(many, from, length);
            bytes += length;
        }
    }
}
