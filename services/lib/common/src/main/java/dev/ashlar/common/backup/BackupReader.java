package dev.ashlar.common.backup;

import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.ashlar.common.Limits;

/**
 * Reads and verifies a backup.
 *
 * <ol>
 *   <li>The constructor reads the header. {@link #next} returns the items of one frame at a time, and an empty list at
 *       the end.
 *   <li>Only after the empty list is the backup known to be complete: every frame, every section, the manifest and the
 *       hash of the file match, and nothing follows but the end of a snapshot. A caller that must not act on an
 *       incomplete backup reads it twice.
 *   <li>Any defect causes a {@link BackupException}.
 * </ol>
 *
 * <p>Not thread-safe. Memory: one frame.
 */
public final class BackupReader {
    /**
     * Step to which a restore rounds the revision up: more revisions than a shard uses between a backup and the loss of
     * its cluster.
     */
    private static final long REVISIONS_APART = 1_000_000_000_000L;

    /** Epoch of the revision clock of {@link #revisionAfter(long, long)}: the beginning of 2025. */
    private static final long CLOCK_START_MS = 1_735_689_600_000L;
    /** Rate of the revision clock: more revisions than a shard writes on average. */
    private static final long REVISIONS_PER_MS = 50;

    private static final long CLOCK_MAX = 90_000_000_000_000L;

    private final DigestInputStream in;
    private final Frame.Reader frames;
    private final SectionCheck.Depth depth;
    private final BackupHeader header;
    private final List<ShardSummary> shards = new ArrayList<>();
    private SectionCheck section;
    private boolean whole;
    private boolean isSnapshot;

    /** Reads the header. {@code in} should be buffered. */
    public BackupReader(InputStream in) throws IOException {
        this(in, SectionCheck.Depth.HASH);
    }

    /**
     * Returns a reader for a backup that this process has already verified. The reader checks the CRC of each frame and
     * the structure, but computes no SHA-256.
     */
    public static BackupReader ofVerified(InputStream in) throws IOException {
        return new BackupReader(in, SectionCheck.Depth.ITEMS);
    }

    private BackupReader(InputStream in, SectionCheck.Depth depth) throws IOException {
        this.depth = depth;
        this.section = new SectionCheck(0, depth);
        this.in = new DigestInputStream(in, Sha256.digest());
        this.in.on(depth == SectionCheck.Depth.HASH);
        this.frames = new Frame.Reader(this.in);
        if (version(this.in) != BackupWriter.FORMAT_VERSION) {
            throw new BackupException("this is a checkpoint, not a logical backup");
        }
        header = header(frames.next());
    }

    /** Reads the header of a logical backup or a checkpoint. */
    public static BackupHeader headerOf(InputStream in) throws IOException {
        var unused = version(in);
        return header(new Frame.Reader(in).next());
    }

    /**
     * Reads the first bytes of a file, and returns its format version. Throws unless this release reads that version.
     */
    static int version(InputStream in) throws IOException {
        byte[] magic = in.readNBytes(BackupWriter.MAGIC.length);
        if (!Arrays.equals(magic, BackupWriter.MAGIC)) {
            byte[] start = Arrays.copyOf(magic, EtcdSnapshot.START_BYTES);
            int read = magic.length + in.readNBytes(start, magic.length, start.length - magic.length);
            boolean isOfEtcd = EtcdSnapshot.begins(Arrays.copyOf(start, read));
            throw new BackupException(isOfEtcd ? EtcdSnapshot.ADVICE : "this is not a backup");
        }
        int version = in.read() << 8 | in.read();
        if (version < 1) {
            throw new BackupException("the backup ends too early: it was interrupted");
        }
        if (version > CheckpointFile.FORMAT_VERSION) {
            throw new BackupException("the backup has format " + version + ", but this version supports formats up to "
                    + CheckpointFile.FORMAT_VERSION + ": restore it with a newer version");
        }
        return version;
    }

    public BackupHeader header() {
        return header;
    }

    /** A hash of the CRCs of all frames so far, which tells whether two readers have read the same data. */
    public long fingerprint() {
        return frames.fingerprint();
    }

    /** The shards that were read completely. */
    public List<ShardSummary> shards() {
        return List.copyOf(shards);
    }

    /** Revision above which the shards begin if this backup is restored at {@code nowMs}. */
    public long restoredAbove(long nowMs) {
        return revisionAfter(
                shards.stream().mapToLong(ShardSummary::revision).max().orElse(0), nowMs);
    }

    /**
     * Revision at which a restore continues. The backed-up cluster kept writing after its backup, and so did any
     * earlier restore of that backup. The revision therefore follows a clock that is faster than both, and that stays
     * below 10^14 until 2081: clients such as APISIX keep 14 digits of a number.
     */
    public static long revisionAfter(long saved, long nowMs) {
        if (saved >= CLOCK_MAX && nowMs * 1_000 > saved) {
            return nowMs * 1_000; // Release 0.1.0 continued a restored keyspace at the time in microseconds.
        }
        long byClock = (nowMs - CLOCK_START_MS) * REVISIONS_PER_MS;
        return byClock > Math.max(saved, REVISIONS_APART) && byClock < CLOCK_MAX ? byClock : revisionAfter(saved);
    }

    /** The next multiple of {@value #REVISIONS_APART} above a saved revision. */
    public static long revisionAfter(long saved) {
        return (saved / REVISIONS_APART + 1) * REVISIONS_APART;
    }

    /**
     * Whether the whole file was read, and ends with the {@link SnapshotEnd} that etcd's clients expect of a snapshot.
     */
    public boolean isSnapshot() {
        return isSnapshot;
    }

    /** Whether the whole backup was read and verified. */
    public boolean whole() {
        return whole;
    }

    /** Returns the next items, or an empty list after the verified end of the backup. */
    public List<BackupItem> next() throws IOException {
        while (!whole) {
            if (shards.size() == header.shards()) {
                end();
                break;
            }
            List<BackupItem> items = section.take(frames.next());
            if (section.finished()) {
                shards.add(section.summary());
                section = new SectionCheck(shards.size(), depth);
            }
            if (!items.isEmpty()) {
                return items;
            }
        }
        return List.of();
    }

    static BackupHeader header(Frame frame) throws BackupException {
        if (frame.type() != Frame.HEADER) {
            throw frame.malformed();
        }
        BackupHeader read = frame.parse(fields ->
                new BackupHeader(ItemCodec.text(fields), fields.getLong(), ItemCodec.text(fields), fields.getInt()));
        if (read.shards() < 1 || read.shards() > Limits.SHARDS_MAX) {
            throw frame.malformed();
        }
        return read;
    }

    private void end() throws IOException {
        Frame manifest = frames.next();
        if (manifest.type() != Frame.MANIFEST) {
            throw manifest.malformed();
        }
        Frame expected = BackupWriter.manifest(header, shards);
        if (!manifest.hasPayload(expected.bytes())) {
            throw new BackupException("the manifest does not match the sections: the backup is damaged");
        }
        boolean isHashed = depth == SectionCheck.Depth.HASH;
        byte[] hash = Sha256.soFar(in.getMessageDigest());
        Frame end = frames.next();
        if (end.type() != Frame.END || (isHashed && !end.hasPayload(hash))) {
            throw new BackupException("the hash of the file does not match: the backup is damaged");
        }
        in.on(false);
        byte[] rest = in.readNBytes(SnapshotEnd.BYTES_MAX + 1);
        isSnapshot = rest.length > 0;
        if (isSnapshot && isHashed && !SnapshotEnd.matches(rest, in.getMessageDigest())) {
            throw new BackupException("there is data after the end of the backup: the backup is damaged");
        }
        whole = true;
    }
}
