package dev.ashlar.common.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The data directory of a process.
 *
 * <ol>
 *   <li>Creates the directory if only its last part is missing. If the parent is missing as well, a volume was probably
 *       not mounted, and starting empty there would mean that the process has lost its disk (promise S5 in
 *       docs/architecture.md).
 *   <li>Takes an exclusive lock on the file {@code lock}, so that no second process uses the same disk.
 *   <li>Reads {@code disk}: the format version and the disk id. An empty directory gets a new disk id. Data without
 *       this file is refused, and so is a format newer than {@link #newestFormat()}; nothing is changed then.
 *   <li>The file {@code owner} repeats these two values, and names the process and cluster to which the directory
 *       belongs ({@link #belongsTo}, {@link #isPartOf}). It replaces a {@code disk} file that is empty or damaged.
 *       Older versions neither read nor write it.
 *   <li>A new directory begins with {@link #FORMAT_AT_FIRST}. The format is raised when the cluster is finalized; after
 *       that a rollback is impossible. A new cluster is finalized when it gets its shards.
 *   <li>Closes the directory and its files to other users ({@link PrivateFiles}). RocksDB chooses the modes of its later
 *       files, which only their directories protect.
 * </ol>
 */
public final class DataDirectory implements AutoCloseable {
    /**
     * The newest format that this version reads. The code that a format has changed describes the change: for formats 2
     * to 5 see {@code store.kv}.
     */
    public static final int FORMAT = 5;

    /** The first format in which every keyspace has the whole HTTP API. It needs no migration from format 4. */
    public static final int FORMAT_5 = 5;

    /** The format of a new directory, and the oldest one that serves clients. */
    public static final int FORMAT_AT_FIRST = 4;

    /** System property with which a test makes this build behave like a later version. */
    private static final String PRETENDED = "dev.ashlar.pretended-format";

    private static final String LOCK = "lock";
    private static final String DISK = "disk";
    private static final String DISK_NEW = "disk.new";
    private static final String OWNER = "owner";
    private static final String OWNER_NEW = "owner.new";
    // Directory that exists in every new file system.
    private static final String LOST_AND_FOUND = "lost+found";
    private static final String DAMAGED = "damaged";
    private static final String DAMAGED_NEW = "damaged.new";

    /** Files with which a directory still counts as empty. */
    private static final Set<String> NO_DATA = Set.of(LOCK, DISK_NEW, LOST_AND_FOUND, DAMAGED);

    private static final int DISK_ID_BYTES = 8;
    private static final long MEASURE_EVERY_NANOS = 60_000_000_000L;

    private final Path path;
    private final String diskId;
    private final FileChannel lockFile;
    private volatile int format;
    private String owner;
    private String cluster;
    private long measuredNanos;
    private long bytes;

    private DataDirectory(Path path, Disk disk, FileChannel lockFile) {
        this.path = path;
        this.diskId = disk.id();
        this.format = disk.format();
        this.owner = disk.owner();
        this.cluster = disk.cluster();
        this.lockFile = lockFile;
    }

    /** Owner and cluster are empty when unknown. */
    private record Disk(int format, String id, String owner, String cluster) {
        static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
        static final Pattern FORMAT = Pattern.compile("[1-9][0-9]{0,8}");
    }

    /**
     * The newest format that this process reads: {@link #FORMAT}, unless a test makes it behave like a later version.
     */
    public static int newestFormat() {
        return Integer.getInteger(PRETENDED, FORMAT);
    }

    /**
     * Opens the directory and holds its lock until {@link #close()} or the end of the process.
     *
     * @throws StartRefusedException when the directory cannot be used; the message gives the reason and the remedy
     */
    public static DataDirectory open(Path path) {
        FileChannel lockFile = null;
        try {
            create(path);
            lockFile = lock(path);
            Disk disk = disk(path);
            PrivateFiles.ofProcess().restrictTree(path);
            return new DataDirectory(path, disk, lockFile);
        } catch (StartRefusedException e) {
            close(lockFile);
            throw e;
        } catch (IOException e) {
            close(lockFile);
            throw unusable(path, e);
        }
    }

    public Path path() {
        return path;
    }

    /** The disk id: 16 hexadecimal digits, created with the directory. */
    public String diskId() {
        return diskId;
    }

    /** Name of the process to which the directory belongs, empty if none was recorded. */
    public synchronized String owner() {
        return owner;
    }

    /** Id of the cluster to which the directory belongs, empty if none was recorded. */
    public synchronized String cluster() {
        return cluster;
    }

    /**
     * Records the name of the process to which the directory belongs. Does nothing if it is recorded already.
     *
     * @throws IOException when it cannot be written
     */
    public synchronized void belongsTo(String name) throws IOException {
        if (!owner.equals(name)) {
            writeOwner(new Disk(format, diskId, name, cluster));
            owner = name;
        }
    }

    /**
     * Records the id of the cluster to which the directory belongs. Does nothing if it is recorded already.
     *
     * @throws IOException when it cannot be written
     */
    public synchronized void isPartOf(String clusterId) throws IOException {
        if (!cluster.equals(clusterId)) {
            writeOwner(new Disk(format, diskId, owner, clusterId));
            cluster = clusterId;
        }
    }

    /**
     * Identifies this directory, as opposed to a copy of it, by the inode and the creation time of the lock file. The
     * value stays the same as long as the volume does, wherever it is mounted. A block-level copy cannot be
     * distinguished.
     *
     * @throws IOException when the file system does not provide these attributes
     */
    public String mark() throws IOException {
        Path file = path.resolve(LOCK);
        try {
            return Files.getAttribute(file, "unix:ino") + "@" + Files.getAttribute(file, "creationTime");
        } catch (UnsupportedOperationException | IllegalArgumentException untold) {
            throw new IOException("the file system does not report inode numbers", untold);
        }
    }

    /** Total size of the files in bytes, measured within the last minute: it needs a walk over all files. */
    public synchronized long bytes() {
        long nowNanos = System.nanoTime();
        if (measuredNanos == 0 || nowNanos - measuredNanos >= MEASURE_EVERY_NANOS) {
            measuredNanos = nowNanos;
            bytes = measure();
        }
        return bytes;
    }

    /** Ignores files that vanish meanwhile. */
    private long measure() {
        long[] sum = {0};
        try {
            Files.walkFileTree(path, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sum[0] += attributes.size();
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path vanished, IOException e) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, IOException vanished) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException unreadable) {
            return sum[0];
        }
        return sum[0];
    }

    /** The format of the data in the directory. */
    public int format() {
        return format;
    }

    /**
     * Records that the data may use this format from now on, so that versions which cannot read it refuse the
     * directory. Does nothing if the format is not higher than the present one.
     *
     * @throws IOException when it cannot be written; the format is then unchanged
     */
    public synchronized void raiseFormat(int to) throws IOException {
        if (to > newestFormat()) {
            throw new IOException("format " + to + " is newer than " + newestFormat()
                    + ", the newest format that this version reads");
        }
        if (to > format) {
            Disk raised = new Disk(to, diskId, owner, cluster);
            write(path, raised);
            format = to;
            writeOwner(raised);
        }
    }

    /**
     * Moves all data into the folder {@code damaged}, replacing an earlier such folder, so that the next process starts
     * with a new disk id. This process must then exit. The disk id is moved first, so that the remaining files are
     * never used under the old identity (promise S5 in docs/architecture.md). The folder gets its name last, so that
     * the next process can complete the move after a crash.
     *
     * @return the folder
     */
    public synchronized Path setAside() throws IOException {
        FileTree.delete(path.resolve(DAMAGED));
        FileTree.delete(path.resolve(DAMAGED_NEW));
        Path aside = PrivateFiles.ofProcess().createDirectories(path.resolve(DAMAGED_NEW));
        Files.move(path.resolve(DISK), aside.resolve(DISK));
        completeSetAside(path);
        return path.resolve(DAMAGED);
    }

    private static void completeSetAside(Path path) throws IOException {
        Path aside = path.resolve(DAMAGED_NEW);
        try (FileChannel directory = FileChannel.open(path, StandardOpenOption.READ);
                Stream<Path> files = Files.list(path)) {
            directory.force(true);
            for (Path file : files.toList()) {
                if (!file.equals(aside) && !NO_DATA.contains(file.getFileName().toString())) {
                    Files.move(file, aside.resolve(file.getFileName()));
                }
            }
            directory.force(true);
            Files.move(aside, path.resolve(DAMAGED));
            directory.force(true);
        }
    }

    /** Releases the lock. */
    @Override
    public void close() {
        close(lockFile);
    }

    private static void create(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        if (Files.exists(path)) {
            throw new StartRefusedException("data directory " + path + " is not a directory");
        }
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            throw new StartRefusedException("data directory " + path + " does not exist, nor does " + parent
                    + ": is the volume mounted? Set ASHLAR_DATA_DIR or create it");
        }
        Files.createDirectory(path);
    }

    private static FileChannel lock(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException sameProcess) {
            // Refused below, like the lock of another process.
        }
        channel.close();
        throw new StartRefusedException("data directory " + path + " is in use by another process");
    }

    private static Disk disk(Path path) throws IOException {
        Path file = path.resolve(DISK);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (Files.exists(path.resolve(DAMAGED_NEW).resolve(DISK))) {
                completeSetAside(path);
            }
            refuseStrangers(path);
            return createDisk(path);
        }
        Map<String, String> lines = lines(file);
        Map<String, String> owner = lines(path.resolve(OWNER));
        boolean damaged = !isWhole(lines);
        if (damaged && isWhole(owner)) {
            lines = owner;
        }
        int format = checkFormat(path, lines.getOrDefault("format", ""));
        String diskId = lines.getOrDefault("disk_id", "");
        if (!Disk.ID.matcher(diskId).matches()) {
            throw new StartRefusedException("file " + file + " is damaged: it has no valid disk_id");
        }
        boolean sameDisk = diskId.equals(owner.get("disk_id"));
        Disk disk = new Disk(
                format,
                diskId,
                sameDisk ? owner.getOrDefault("name", "") : "",
                sameDisk ? owner.getOrDefault("cluster_id", "") : "");
        if (damaged) {
            write(path, disk);
        }
        return disk;
    }

    private static boolean isWhole(Map<String, String> lines) {
        return Disk.ID.matcher(lines.getOrDefault("disk_id", "")).matches()
                && Disk.FORMAT.matcher(lines.getOrDefault("format", "")).matches();
    }

    /** Reads {@code key=value} lines. Returns an empty map if the file does not exist. */
    private static Map<String, String> lines(Path file) throws IOException {
        Map<String, String> lines = new TreeMap<>();
        if (!Files.exists(file)) {
            return lines;
        }
        // Latin-1 accepts any bytes: a damaged file is recognized by its missing values.
        for (String line :
                Files.readString(file, StandardCharsets.ISO_8859_1).lines().toList()) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                lines.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        return lines;
    }

    private static void refuseStrangers(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            var stranger = files.map(file -> file.getFileName().toString())
                    .filter(name -> !NO_DATA.contains(name))
                    .sorted()
                    .findFirst();
            if (stranger.isPresent()) {
                throw new StartRefusedException("data directory " + path + " holds '" + stranger.get()
                        + "' but no file '" + DISK + "': it is damaged, or is not a data directory. Restore the file,"
                        + " or empty the directory to start with a new disk id");
            }
        }
    }

    private static int checkFormat(Path path, String text) {
        if (!Disk.FORMAT.matcher(text).matches()) {
            throw new StartRefusedException("file " + path.resolve(DISK) + " is damaged: it has no valid format");
        }
        int format = Integer.parseInt(text);
        if (format > newestFormat()) {
            throw new StartRefusedException("data directory " + path + " has format " + format
                    + ", this version reads formats up to " + newestFormat()
                    + ": it was written by a newer version. Run that version, nothing was changed");
        }
        return format;
    }

    private static Disk createDisk(Path path) throws IOException {
        byte[] random = new byte[DISK_ID_BYTES];
        new SecureRandom().nextBytes(random);
        Disk disk = new Disk(FORMAT_AT_FIRST, HexFormat.of().formatHex(random), "", "");
        write(path, disk);
        return disk;
    }

    private static void write(Path path, Disk disk) throws IOException {
        write(path, DISK_NEW, DISK, "format=" + disk.format() + "\ndisk_id=" + disk.id() + "\n");
    }

    private void writeOwner(Disk disk) throws IOException {
        write(
                path,
                OWNER_NEW,
                OWNER,
                "format=" + disk.format() + "\ndisk_id=" + disk.id() + "\nname=" + disk.owner() + "\ncluster_id="
                        + disk.cluster() + "\n");
    }

    private static void write(Path path, String beside, String name, String text) throws IOException {
        // The rename gives the disk its identity: a crash before it leaves an empty directory.
        DurableFile.replace(path.resolve(name), path.resolve(beside), text.getBytes(StandardCharsets.UTF_8));
    }

    private static StartRefusedException unusable(Path path, IOException e) {
        String why =
                switch (e) {
                    case AccessDeniedException denied -> "access is denied to user " + System.getProperty("user.name");
                    case NoSuchFileException missing -> missing.getFile() + " is missing";
                    default -> String.valueOf(e.getMessage());
                };
        return new StartRefusedException("data directory " + path + " cannot be used: " + why);
    }

    private static void close(FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                // The lock ends with the process in any case.
            }
        }
    }
}
