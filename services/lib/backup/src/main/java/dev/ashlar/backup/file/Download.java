package dev.ashlar.backup.file;

import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

import dev.ashlar.client.http.ApiClient;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.disk.PrivateFiles;

/** Downloads a backup from a store, and verifies it while it arrives. */
public final class Download {
    /** Asks for each value once. */
    private static final String PATH = "/v1/backup?compact=true";

    private static final int BUFFER_BYTES = 1 << 20;

    private static final int ATTEMPTS_MAX = 3;

    private Download() {}

    /** A backup that the cluster has yet to send. */
    @FunctionalInterface
    public interface Source {
        /** The stream has a complete backup only if this method returns. */
        Backup writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    /** A source has given up a stalled store. If it is asked again, it starts over with another replica. */
    public static final class StalledException extends IOException {
        private static final long serialVersionUID = 1;

        StalledException(String message) {
            super(message);
        }
    }

    /** Writes a whole backup, and discards what an earlier attempt has written. */
    @FunctionalInterface
    public interface Attempt {
        Backup run() throws IOException, InterruptedException;
    }

    /** Repeats an attempt whose store stalls in the middle of its response. */
    public static Backup pastStalledStores(Attempt attempt) throws IOException, InterruptedException {
        for (int count = 1; ; count++) {
            try {
                return attempt.run();
            } catch (StalledException stalled) {
                if (count == ATTEMPTS_MAX) {
                    throw stalled;
                }
            }
        }
    }

    public static Source logical(ApiClient stores, ExcludedKeyspaces excluded, Progress progress) {
        return out -> to(out, stores, excluded, progress);
    }

    private static Contents to(OutputStream out, ApiClient stores, ExcludedKeyspaces excluded, Progress progress)
            throws IOException, InterruptedException {
        try (InputStream in = stores.stream(PATH + excluded.inQuery())) {
            Contents contents = Contents.verify(new Tee(in, out), progress);
            out.flush();
            return contents;
        }
    }

    /** Writes a backup to a file, which gets its name only when it is complete and on the disk. */
    public static Backup to(Path file, Source source) throws IOException, InterruptedException {
        Path part = part(file);
        part.toFile().deleteOnExit(); // for Ctrl-C
        try {
            Backup contents = toPart(part, source);
            publish(part, file);
            return contents;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Gives a synced file its name, and syncs that too: older backups, or the cluster's disks, may be deleted next. */
    public static void publish(Path part, Path file) throws IOException {
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        } catch (AccessDeniedException unreadable) {
            // A write-only directory cannot be synced, and neither can any directory on Windows. The file is complete.
        }
    }

    /** The name of a file while it is incomplete. */
    public static Path part(Path file) {
        return file.resolveSibling(file.getFileName() + ".part");
    }

    /** Writes a backup to a file and syncs it. The caller renames or deletes the file, also after a failure. */
    public static Backup toPart(Path part, Source source) throws IOException, InterruptedException {
        return pastStalledStores(() -> write(part, source));
    }

    private static Backup write(Path part, Source source) throws IOException, InterruptedException {
        try (FileChannel channel = PrivateFiles.ofProcess().create(part)) {
            SteadySync file = new SteadySync(Channels.newOutputStream(channel), () -> channel.force(false));
            Backup contents = source.writeTo(new BufferedOutputStream(file, BUFFER_BYTES));
            file.awaitSync();
            channel.force(true);
            return contents;
        }
    }

    /** Copies what is read. */
    static final class Tee extends FilterInputStream {
        private final OutputStream copy;

        Tee(InputStream in, OutputStream copy) {
            super(in);
            this.copy = copy;
        }

        @Override
        public int read() throws IOException {
            int one = in.read();
            if (one >= 0) {
                copy.write(one);
            }
            return one;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            if (count > 0) {
                copy.write(into, offset, count);
            }
            return count;
        }
    }
}
