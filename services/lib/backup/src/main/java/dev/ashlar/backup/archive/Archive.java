package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.Upload;

/** Reads and writes the objects of an archive in a bucket. Every method blocks. Thread-safe. */
public final class Archive implements AutoCloseable {
    /** Size from which the archiver uploads a log object. The page that crosses it still goes into the object. */
    public static final int LOG_BYTES_TARGET = 8 << 20;

    private static final int OBJECT_BYTES_MAX = 32 << 20;

    /** An archiver with a backlog puts entries into an object that are up to 30 cuts later than its last one. */
    private static final long OVERLAP_MS = 30 * Cut.PRECISION_MS;

    private final Bucket bucket;

    /** Size and CRC-32C of a checkpoint, as the manifest of its base has them. */
    public record Digest(long bytes, int crc) {
        void write(DataOutputStream out) throws IOException {
            out.writeLong(bytes);
            out.writeInt(crc);
        }

        static Digest read(DataInputStream in) throws IOException {
            return new Digest(in.readLong(), in.readInt());
        }
    }

    /** Reads a checkpoint. */
    @FunctionalInterface
    public interface CheckpointReader {
        void read(InputStream in) throws IOException;
    }

    public Archive(Bucket bucket) {
        this.bucket = bucket;
    }

    /** Lists all objects. */
    public ArchiveCatalog catalog() throws IOException {
        ArchiveCatalog catalog = new ArchiveCatalog();
        bucket.forEachKey(Chain.ROOT, "", (key, _) -> {
            catalog.add(key);
            return true;
        });
        return catalog;
    }

    /** Lists all objects for a reader that must not overlook those of a newer layout. */
    public ArchiveCatalog knownCatalog() throws IOException {
        ArchiveCatalog catalog = catalog();
        if (catalog.hasNewerLayout()) {
            throw new ArchiveException(bucket.address(Chain.ROOT)
                    + " was written by a newer version of Ashlar: recover with that version");
        }
        return catalog;
    }

    /** Lists all objects for a recovery, which needs an archive. */
    public ArchiveCatalog wholeCatalog() throws IOException {
        ArchiveCatalog catalog = knownCatalog();
        if (catalog.timelines().isEmpty()) {
            throw new ArchiveException("there is no archive in " + bucket.address("")
                    + ": name the bucket and prefix of the archiver's ASHLAR_S3_URL");
        }
        return catalog;
    }

    /** The log objects from the base of a target to the one with its cut, in the order of replay. */
    public List<ObjectName.Log> logsOf(RecoveryTarget target) throws IOException {
        ObjectName.Base base = target.base();
        String folder = base.chain().folder() + "log/";
        List<ObjectName.Log> logs = new ArrayList<>();
        bucket.forEachKey(folder, folder + Times.inName(base.fromMs() - LogObject.SPAN_MS_MAX), (key, _) -> {
            if (ObjectNames.parse(key).orElse(base) instanceof ObjectName.Log log
                    && log.toMs() >= base.fromMs() - OVERLAP_MS) {
                return log.fromMs() <= target.timeMs() && logs.add(log);
            }
            return true;
        });
        while (!logs.isEmpty() && !(logs.getLast().hasCuts() && logs.getLast().toMs() >= target.timeMs())) {
            logs.removeLast();
        }
        if (logs.isEmpty()) {
            throw new ArchiveException(
                    "the log object of " + Times.text(target.timeMs()) + " is missing in " + bucket.address(folder));
        }
        return logs;
    }

    /** Uploads a log object in one request, and returns its size. Repeating the call does no harm. */
    public long write(ObjectName.Log name, LogObject content) throws IOException {
        byte[] bytes = Envelope.seal(name.key(), content.bytes(), content::write);
        bucket.put(name.key(), bytes);
        return bytes.length;
    }

    public LogObject read(ObjectName.Log name) throws IOException {
        return Envelope.open(name.key(), bytes(name), LogObject::read);
    }

    /** Uploads a checkpoint, which exists only if the stream ends without a failure. */
    public Digest write(ObjectName.Checkpoint name, InputStream content) throws IOException {
        CRC32C crc = new CRC32C();
        try (Upload upload = bucket.upload(name.key())) {
            long bytes = new CheckedInputStream(content, crc).transferTo(upload);
            upload.complete();
            return new Digest(bytes, (int) crc.getValue());
        }
    }

    /** Passes a checkpoint to a reader, and then fails if it is not the one of the manifest. */
    public void read(ObjectName.Checkpoint name, Digest expected, CheckpointReader reader) throws IOException {
        CRC32C crc = new CRC32C();
        try (InputStream in = new CheckedInputStream(open(name), crc)) {
            try {
                reader.read(in);
            } catch (IOException failed) {
                // Only the rest of the object tells damage from a failure of the network or the disk.
                checkRest(name, in, crc, expected);
                throw failed;
            }
            checkRest(name, in, crc, expected);
        } catch (ArchiveException damaged) {
            throw new ArchiveException.OfBase(damaged);
        }
    }

    private static void checkRest(ObjectName name, InputStream in, CRC32C crc, Digest expected) throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
        if ((int) crc.getValue() != expected.crc()) {
            throw Envelope.damaged(name.key(), "its checksum is not the one in the manifest of its base");
        }
    }

    /** Uploads the manifest that completes a base. */
    public void write(ObjectName.Base name, List<Digest> checkpoints) throws IOException {
        bucket.put(name.key(), Envelope.seal(name.key(), out -> Envelope.writeList(out, checkpoints, Digest::write)));
    }

    public List<Digest> read(ObjectName.Base name) throws IOException {
        try {
            return Envelope.open(name.key(), bytes(name), in -> Envelope.readList(in, Digest::read));
        } catch (ArchiveException damaged) {
            throw new ArchiveException.OfBase(damaged);
        }
    }

    /** Whether the bucket still has the manifest and all checkpoints of a base. */
    public boolean has(ObjectName.Base base) throws IOException {
        Set<String> missing = new HashSet<>(Set.of(base.key()));
        IntStream.range(0, base.shards())
                .forEach(shard -> missing.add(base.checkpoint(shard).key()));
        for (String prefix : List.of(base.key(), base.checkpoint(0).folder())) {
            bucket.forEachKey(prefix, "", (key, _) -> {
                missing.remove(key);
                return true;
            });
        }
        return missing.isEmpty();
    }

    /** The size of the log objects that were begun after a base. */
    public long logBytesAfter(ObjectName.Base base) throws IOException {
        String folder = base.chain().folder() + "log/";
        AtomicLong total = new AtomicLong();
        bucket.forEachKey(folder, folder + Times.inName(base.fromMs() + 1), (_, bytes) -> {
            total.addAndGet(bytes);
            return true;
        });
        return total.get();
    }

    /** Deletes the expired objects, manifests before their checkpoints and logs. Returns their number. */
    public long delete(Retention retention) throws IOException {
        AtomicLong deleted = new AtomicLong();
        bucket.forEachKey(Chain.ROOT, "", (key, _) -> {
            if (ObjectNames.parse(key).filter(retention::isExpired).isPresent()) {
                bucket.delete(key);
                deleted.incrementAndGet();
            }
            return true;
        });
        return deleted.get();
    }

    private byte[] bytes(ObjectName name) throws IOException {
        return bucket.read(name.key(), OBJECT_BYTES_MAX).orElseThrow(() -> missing(name));
    }

    private InputStream open(ObjectName name) throws IOException {
        return bucket.stream(name.key()).orElseThrow(() -> missing(name));
    }

    private ArchiveException missing(ObjectName name) {
        return new ArchiveException(bucket.address(name.key()) + " is missing");
    }

    public String address() {
        return bucket.address(Chain.ROOT);
    }

    @Override
    public void close() {
        bucket.close();
    }
}
