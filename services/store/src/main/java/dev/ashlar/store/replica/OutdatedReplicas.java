package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replicas that came with an older copy of this disk, such as a restored volume snapshot. They have forgotten votes,
 * and entries that they had acknowledged: a majority that includes one of them may lack a write, or elect a second
 * leader in a term (S5). So they never run again. The coordinators are told that they are damaged, and have them
 * rebuilt.
 *
 * <p>The file {@code outdated} in the data directory lists them, one {@code <shard>-<replica>} on each line. Replica
 * numbers are never reused, so the file may list replicas that no longer exist. {@value #ALL} stands for every replica
 * that is in the log when it is opened next, except those on lines that begin with {@value #BUT}.
 *
 * <p>The only voter of a shard always runs: no other voter can contradict it, and none could rebuild it.
 */
public final class OutdatedReplicas {
    static final String REASON =
            "this disk is an older copy, such as a restored volume snapshot. The replica is rebuilt once the other"
                    + " stores have a quorum: start them, or see docs/operations/restore.md#an-older-copy-of-a-disk";

    private static final String ALL = "all";
    private static final String BUT = "but ";

    private final Path file;

    public OutdatedReplicas(Path dataDirectory) {
        this.file = dataDirectory.resolve("outdated");
    }

    /**
     * Marks every replica on this disk as outdated, except the only voters of their shards. The log need not be open:
     * {@link #findIn} finds out later which replicas it has.
     *
     * @param soleVoters by shard; stored in the file, since the next start may be without a coordinator
     */
    public void addAllExcept(Map<Integer, Long> soleVoters) throws IOException {
        Set<String> lines = read();
        lines.add(ALL);
        soleVoters.forEach((shard, replica) -> lines.add(BUT + name(shard, replica)));
        write(lines);
    }

    /** Lets every replica run again, because the operator trusts this disk. */
    public void clear() throws IOException {
        if (Files.deleteIfExists(file)) {
            sync(file.getParent());
        }
    }

    /**
     * Returns the shards whose replica in the log is outdated, after recording these replicas durably.
     *
     * @param older whether the disk is known to be an older copy
     * @param soleVoters by shard, as far as they are known; they are never outdated
     */
    Set<Integer> findIn(Map<Integer, Long> stored, boolean older, Map<Integer, Long> soleVoters) throws IOException {
        Set<String> lines = read();
        Set<String> names = new TreeSet<>(lines);
        if (names.remove(ALL) || older) {
            stored.forEach((shard, replica) -> names.add(name(shard, replica)));
        }
        soleVoters.forEach((shard, replica) -> names.remove(name(shard, replica)));
        lines.stream().filter(line -> line.startsWith(BUT)).forEach(line -> {
            names.remove(line);
            names.remove(line.substring(BUT.length()));
        });
        if (!names.equals(lines)) {
            write(names);
        }
        Set<Integer> outdated = new TreeSet<>();
        stored.forEach((shard, replica) -> {
            if (names.contains(name(shard, replica))) {
                outdated.add(shard);
            }
        });
        return outdated;
    }

    private static String name(int shard, long replica) {
        return shard + "-" + replica;
    }

    private Set<String> read() throws IOException {
        return Files.exists(file) ? new TreeSet<>(Files.readAllLines(file)) : new TreeSet<>();
    }

    private void write(Collection<String> names) throws IOException {
        Path written = file.resolveSibling("outdated.new");
        Files.write(written, names);
        sync(written);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.getParent());
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
