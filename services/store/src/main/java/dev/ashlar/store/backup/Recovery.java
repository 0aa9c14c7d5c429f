package dev.ashlar.store.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.engine.OfflineReplay;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.legacy.Formats1To3;
import dev.ashlar.store.membership.MapState;

/**
 * Makes a backup of the disks that a lost quorum has left (docs/operations/restore.md).
 *
 * <ol>
 *   <li>Each disk is locked, so that no store runs on it, and copied beside the output: tables as hard links where the
 *       file system can, the rest byte by byte. The disks are not changed.
 *   <li>Of each shard the replica that goes furthest is taken; its state is brought to the end of its log.
 *   <li>A shard that is on none of the disks, or whose furthest replica is damaged, ends it: nothing is written then. A
 *       replica that was made and has received nothing yet is none.
 * </ol>
 */
public final class Recovery {
    private static final long CACHE_BYTES = 32L << 20;

    private record Disk(Path copy, MapState map, OfflineReplay replay) {}

    private record Copy(Disk disk, Member replica, Path state, OfflineReplay.Tail tail) {}

    private final ObjectMapper json;
    private final String version;
    private final BackupOutput.Form form;
    private final Consumer<String> progress;

    /** @param progress told a line for each shard, and what else a person should know */
    Recovery(ObjectMapper json, String version, BackupOutput.Form form, Consumer<String> progress) {
        this.json = json;
        this.version = version;
        this.form = form;
        this.progress = progress;
    }

    /**
     * Writes the backup. Blocks.
     *
     * @param disks data directories of stores that do not run
     * @param output must not exist
     * @throws IOException says what is wrong; the output does not exist then
     */
    public List<ShardSummary> run(List<Path> disks, Path output) throws IOException {
        BackupOutput.checkAbsent(output);
        Path parent = output.toAbsolutePath().getParent();
        List<DataDirectory> locked = new ArrayList<>();
        List<Disk> opened = new ArrayList<>();
        try (ScratchDirectory scratch = new ScratchDirectory(parent);
                RocksResources resources = new RocksResources(RocksResources.Budget.of(CACHE_BYTES, CACHE_BYTES))) {
            try {
                for (int i = 0; i < disks.size(); i++) {
                    opened.add(open(disks.get(i), scratch.resolve("disk-" + i), locked));
                }
                return write(opened, resources, output);
            } finally {
                for (Disk disk : opened) {
                    disk.replay().close();
                }
                locked.forEach(DataDirectory::close);
            }
        }
    }

    private Disk open(Path directory, Path copy, List<DataDirectory> locked) throws IOException {
        if (!Files.isDirectory(directory.resolve("wal")) || !Files.isDirectory(directory.resolve("shards"))) {
            throw new IOException(directory + " is not the data directory of a store: it has no wal/ and shards/");
        }
        locked.add(DataDirectory.open(directory));
        progress.accept("copying " + directory);
        copyTree(directory.resolve("wal"), copy.resolve("wal"));
        copyTree(directory.resolve("shards"), copy.resolve("shards"));
        Path mapFile = directory.resolve("map.json");
        if (!Files.exists(mapFile)) {
            throw new IOException(directory + " has no map.json: this store was never registered");
        }
        MapState map = json.readValue(Files.readAllBytes(mapFile), MapState.class);
        return new Disk(copy, map, OfflineReplay.open(copy.resolve("wal")));
    }

    private List<ShardSummary> write(List<Disk> disks, RocksResources resources, Path output) throws IOException {
        MapState map = disks.getFirst().map();
        for (Disk disk : disks) {
            if (!disk.map().clusterId().equals(map.clusterId()) || disk.map().shards() != map.shards()) {
                throw new IOException("the disks are of different clusters: " + map.clusterId() + " and "
                        + disk.map().clusterId());
            }
        }
        Map<Integer, List<Copy>> found = copies(disks, resources);
        List<Integer> missing = Stream.iterate(0, shard -> shard < map.shards(), shard -> shard + 1)
                .filter(shard -> !found.containsKey(shard))
                .toList();
        if (map.shards() == 0 || !missing.isEmpty()) {
            throw new IOException("shards " + missing + " of " + map.shards()
                    + " are on none of these disks: name further disks with --from; nothing was written");
        }
        BackupHeader header = new BackupHeader(map.clusterId(), System.currentTimeMillis(), version, map.shards());
        return BackupOutput.write(output, header, form, progress, backup -> {
            for (int shard = 0; shard < map.shards(); shard++) {
                shard(shard, found.get(shard), resources, backup);
            }
        });
    }

    /** The copies of each shard on the disks. */
    private Map<Integer, List<Copy>> copies(List<Disk> disks, RocksResources resources) {
        Map<Integer, List<Copy>> found = new TreeMap<>();
        for (Disk disk : disks) {
            disk.replay().replicas().forEach((shard, replica) -> {
                Path state = disk.copy().resolve("shards").resolve(shard + "-" + replica.replicaId());
                long applied = appliedIndex(state, resources)
                        .orElseGet(() -> disk.replay().newestMark(shard));
                OfflineReplay.Tail tail = disk.replay().tail(shard, applied);
                if (tail.index() > 0) {
                    found.computeIfAbsent(shard, none -> new ArrayList<>()).add(new Copy(disk, replica, state, tail));
                }
            });
        }
        return found;
    }

    /**
     * Empty for a state that is missing or cannot be opened. It counts as far as its log says that it went: when that
     * is furthest, the recovery must end with what is wrong, and not take an older copy.
     */
    private static OptionalLong appliedIndex(Path state, RocksResources resources) {
        if (!Files.isDirectory(state)) {
            return OptionalLong.empty();
        }
        try (KvStateMachine machine = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), state)) {
            return OptionalLong.of(machine.appliedIndex());
        } catch (IOException damaged) {
            return OptionalLong.empty();
        }
    }

    private void shard(int shard, List<Copy> copies, RocksResources resources, BackupOutput backup) throws IOException {
        OfflineReplay.Tail furthest =
                OfflineReplay.Tail.furthest(copies.stream().map(Copy::tail).toList());
        Copy best = copies.stream()
                .filter(copy -> copy.tail().equals(furthest))
                .findFirst()
                .orElseThrow();
        KvStateMachine machine = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), best.state());
        try {
            long replayed = best.disk().replay().replay(shard, machine);
            if (machine.appliedIndex() < furthest.index()) {
                throw new IOException(
                        "shard " + shard + ": the state of " + best.replica().nodeId() + " ends at index "
                                + machine.appliedIndex() + ", but its log says that it went to " + furthest.index());
            }
            ShardSummary summary = backup.shard(machine, shard, _ -> {});
            progress.accept("shard " + shard + ": " + summary.items() + " keys at revision " + summary.revision()
                    + ", from " + best.replica().nodeId()
                    + (best.disk().replay().isLearner(shard) ? " (a learner: it may be far behind)" : "")
                    + ", log end "
                    + best.tail().index() + " of term "
                    + best.tail().term() + ", " + replayed + " entries replayed");
        } finally {
            machine.close();
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                Path target = to.resolve(from.relativize(path).toString());
                String name = path.getFileName().toString();
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else if (name.endsWith(".sst")) {
                    link(path, target);
                } else if (!name.equals("LOCK")) {
                    Files.copy(path, target);
                }
            }
        }
    }

    /** Tables never change once they are written. */
    private static void link(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (IOException | UnsupportedOperationException otherFileSystem) {
            Files.copy(from, to);
        }
    }
}
