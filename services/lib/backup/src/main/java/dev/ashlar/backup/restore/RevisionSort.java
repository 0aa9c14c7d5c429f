package dev.ashlar.backup.restore;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.zip.CRC32C;

import dev.ashlar.common.Limits;

/**
 * External merge sort of rows by revision. A backup has its keys in the order of their names, but a store keeps values
 * in the order of their revisions. RocksDB rewrites values that arrive in random order on every level, so that the time
 * of a restore would grow faster than its size.
 *
 * <p>The order matters only for speed. When the temporary file is at its limit, or cannot be written, the rows so far are
 * passed on and the sort begins again. Memory: one run, and a buffer for each run in the file. Not thread-safe.
 */
public final class RevisionSort implements AutoCloseable {
    static final int RUN_BYTES = 16 << 20;
    private static final long FILE_BYTES_MAX = 8L << 30;
    private static final int BUFFER_BYTES = 32 << 10;

    /** Receiver of the sorted rows. */
    @FunctionalInterface
    interface Sink {
        void add(byte[] row) throws IOException, InterruptedException;
    }

    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Row(long revision, byte[] bytes) {}

    private final Optional<Path> directory;
    private final int runBytesMax;
    private final Sink sink;
    private final List<Row> rows = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private long rowBytes;
    private long fileBytesMax;
    /** Null until the first run is written. */
    private FileChannel file;

    /** @param directory for the temporary file, which takes at most half of the free space */
    RevisionSort(Optional<Path> directory, int runBytesMax, Sink sink) {
        this.directory = directory;
        this.runBytesMax = runBytesMax;
        this.sink = sink;
        this.fileBytesMax = directory.map(RevisionSort::spaceIn).orElse(0L);
    }

    /** The limit of the temporary file on a disk with so much free space. */
    public static long fileBytesMax(long freeBytes) {
        return Math.min(FILE_BYTES_MAX, freeBytes / 2);
    }

    private static long spaceIn(Path directory) {
        try {
            FileStore disk = Files.getFileStore(directory);
            return disk.type().equals("tmpfs") ? 0 : fileBytesMax(disk.getUsableSpace());
        } catch (IOException unusable) {
            return 0;
        }
    }

    void add(long revision, byte[] row) throws IOException, InterruptedException {
        rows.add(new Row(revision, row));
        rowBytes += row.length;
        if (rowBytes >= runBytesMax && !spill()) {
            drain();
        }
    }

    /** Moves the rows in memory to the file. Returns false if they stay in memory. */
    private boolean spill() {
        try {
            long start = file == null ? 0 : file.position();
            if (start + rowBytes > fileBytesMax) {
                return false;
            }
            if (file == null) {
                // On Unix this unlinks the file at once, so a killed process leaves no data behind.
                file = FileChannel.open(
                        Files.createTempFile(directory.orElseThrow(), "ashlar-", ".sort"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            rows.sort(Comparator.comparingLong(Row::revision));
            var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
            for (Row row : rows) {
                out.writeLong(row.revision);
                out.writeInt(row.bytes.length);
                out.writeInt(crc(row.bytes));
                out.write(row.bytes);
            }
            out.flush();
            runs.add(new Run(start, rows.size()));
            rows.clear();
            rowBytes = 0;
            return true;
        } catch (IOException unwritable) {
            fileBytesMax = 0;
            return false;
        }
    }

    /** Passes all rows to the sink. */
    void drain() throws IOException, InterruptedException {
        PriorityQueue<Run> merged = new PriorityQueue<>(Comparator.comparingLong(run -> run.revision));
        for (Run run : runs) {
            run.advance(merged);
        }
        rows.sort(Comparator.comparingLong(Row::revision));
        for (Row row : rows) {
            drainUpTo(row.revision, merged);
            sink.add(row.bytes);
        }
        drainUpTo(Long.MAX_VALUE, merged);
        runs.clear();
        rows.clear();
        rowBytes = 0;
        if (file != null) {
            file.truncate(0);
        }
    }

    private void drainUpTo(long revision, PriorityQueue<Run> merged) throws IOException, InterruptedException {
        while (!merged.isEmpty() && merged.element().revision <= revision) {
            Run run = merged.remove();
            sink.add(run.row());
            run.advance(merged);
        }
    }

    private static int crc(byte[] row) {
        CRC32C crc = new CRC32C();
        crc.update(row);
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    /** Cursor over sorted rows in the file. */
    private final class Run {
        private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
        private long position;
        private int rowsLeft;
        private long revision;

        Run(long position, int rowsLeft) {
            this.position = position;
            this.rowsLeft = rowsLeft;
        }

        /** Reads the revision of the next row, if there is one, and joins the queue. */
        void advance(PriorityQueue<Run> merged) throws IOException {
            if (rowsLeft-- > 0) {
                revision = filled(Long.BYTES).getLong();
                merged.add(this);
            }
        }

        byte[] row() throws IOException {
            int length = filled(2 * Integer.BYTES).getInt();
            int crc = buffer.getInt();
            byte[] row = new byte[Math.clamp(length, 1, Limits.BACKUP_FRAME_BYTES_MAX)];
            int done = 0;
            while (done < row.length) {
                int count = Math.min(row.length - done, filled(1).remaining());
                buffer.get(row, done, count);
                done += count;
            }
            if (crc != crc(row)) {
                throw damaged();
            }
            return row;
        }

        private ByteBuffer filled(int bytes) throws IOException {
            while (buffer.remaining() < bytes) {
                int count = file.read(buffer.compact(), position);
                if (count < 0) {
                    throw damaged();
                }
                position += count;
                buffer.flip();
            }
            return buffer;
        }

        private IOException damaged() {
            return new IOException("its temporary copy in " + directory.orElseThrow() + " is damaged");
        }
    }
}
