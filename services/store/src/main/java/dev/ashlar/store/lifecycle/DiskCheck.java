package dev.ashlar.store.lifecycle;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import org.jboss.logging.Logger;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.store.replica.ReplicaDirectory;

/**
 * Check of the data directory: refuses one that belongs to another store or is incomplete, before anything on the disk
 * or in the cluster changes.
 *
 * <ol>
 *   <li>A directory that another store wrote: its replicas vote under that store's name. Older versions recorded no
 *       name beside the disk id; there the members in the log tell the name.
 *   <li>A directory with replicas but without the log: the log held their votes and the last writes that they
 *       acknowledged (S5).
 * </ol>
 */
final class DiskCheck {
    private static final Logger LOG = Logger.getLogger(DiskCheck.class);

    private DiskCheck() {}

    /**
     * Checks the directory, and records the store's name in it if the disk has space for that.
     *
     * @throws StartRefusedException when the directory does not fit this store; the message says why
     */
    static void check(DataDirectory directory, String name) {
        Path path = directory.path();
        try {
            int replicas = ReplicaDirectory.list(path).size();
            if (replicas > 0 && !hasLog(path.resolve("wal"))) {
                throw new StartRefusedException("the log is missing but " + replicas + " replicas are there: "
                        + path.resolve("wal") + " is empty or missing. Nothing was changed. Put it back, or mount its"
                        + " volume. If it is permanently lost and the other stores are healthy, move all of " + path
                        + " away and start: the replicas are then rebuilt from the others");
            }
            String owner = directory.owner().isEmpty() ? ownerByLog(path).orElse(name) : directory.owner();
            if (!owner.equals(name)) {
                throw new StartRefusedException("the data in " + path + " belongs to the store " + owner
                        + ", and this process is " + name + ". Nothing was changed. Mount the disk of " + name
                        + " here, or start with ASHLAR_NAME=" + owner);
            }
            claim(directory, name);
        } catch (IOException unusable) {
            throw new StartRefusedException(unusable.getMessage());
        }
    }

    /**
     * Records the owner of the directory. A full disk does not prevent the start (S9): until there is space, the log
     * tells the owner.
     */
    private static void claim(DataDirectory directory, String name) {
        try {
            directory.belongsTo(name);
        } catch (IOException full) {
            LOG.warnf(
                    "cannot write the store's name to %s: %s. The store starts anyway; the next start tries again",
                    directory.path(), full.getMessage());
        }
    }

    private static boolean hasLog(Path wal) throws IOException {
        if (!Files.isDirectory(wal)) {
            return false;
        }
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(wal, "*.wal")) {
            return segments.iterator().hasNext();
        }
    }

    private static Optional<String> ownerByLog(Path path) throws IOException {
        return SharedLog.replicas(path.resolve("wal")).values().stream()
                .map(Member::nodeId)
                .map(id -> StoreId.parse(id).name())
                .findFirst();
    }
}
