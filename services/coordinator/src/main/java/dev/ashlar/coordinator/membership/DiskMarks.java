package dev.ashlar.coordinator.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.jboss.logging.Logger;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.DiskMark;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.disk.DurableFile;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * The {@link DiskMark} of every store's disk, by which a registering store recognizes an older copy (S5, ADR 004).
 *
 * <p>The leading coordinator takes the marks from heartbeats. Every coordinator merges those of the others, and saves
 * the result in the file {@code marks.json}. Marks need no consensus, since every report stays true.
 *
 * <p>Thread-safe, but for {@link #save}, which one thread calls.
 */
public final class DiskMarks {
    private static final Logger LOG = Logger.getLogger(DiskMarks.class);

    /** The incarnation counts first: once an older copy is recognized, its next process reports lower positions. */
    private static final BinaryOperator<DiskMark> NEWER = BinaryOperator.maxBy(
            Comparator.comparingLong(DiskMark::incarnation).thenComparingLong(DiskMark::logPosition));

    private final Path file;
    private final ObjectMapper json;
    private final Map<String, DiskMark> byStore = new TreeMap<>();
    private List<DiskMark> saved;
    private boolean hasWarned;

    /** Reads the marks in a coordinator's data directory. */
    public DiskMarks(Path dataDirectory, ObjectMapper json) {
        this.file = dataDirectory.resolve("marks.json");
        this.json = json;
        this.saved = read();
        saved.forEach(mark -> byStore.put(mark.store(), mark));
    }

    private List<DiskMark> read() {
        try {
            return Files.exists(file) ? List.of(json.readValue(file.toFile(), DiskMark[].class)) : List.of();
        } catch (IOException unreadable) {
            LOG.warnf(
                    "cannot read %s; the other coordinators and the stores' next reports replace it: %s",
                    file, unreadable.getMessage());
            return List.of();
        }
    }

    /** Records a heartbeat that {@link Fencing} accepted. The position is 0 while the store's log is not open. */
    public void reported(ClusterState state, StoreId id, HeartbeatRequest beat) {
        if (beat.logPosition() > 0) {
            DiskMark mark = new DiskMark(
                    id.toString(),
                    beat.incarnation(),
                    beat.logPosition(),
                    state.meta().mapEpoch());
            merge(state, List.of(mark));
        }
    }

    /** Adds marks, and forgets those of stores that have left the cluster. */
    public synchronized void merge(ClusterState state, List<DiskMark> marks) {
        byStore.values().removeIf(mark -> hasLeft(state, mark));
        marks.stream().filter(mark -> !hasLeft(state, mark)).forEach(mark -> byStore.merge(mark.store(), mark, NEWER));
    }

    /**
     * A state that is older than the mark, as during a start, proves nothing. A store that joins again begins with a low
     * incarnation.
     */
    private static boolean hasLeft(ClusterState state, DiskMark mark) {
        StoreRecord store = state.stores().get(mark.store());
        return state.meta().mapEpoch() >= mark.mapEpoch()
                && (store == null || store.incarnation() < mark.incarnation());
    }

    /** The mark of a disk; its numbers are 0 when no report is known. */
    public synchronized DiskMark of(StoreId id) {
        return byStore.getOrDefault(id.toString(), new DiskMark(id.toString(), 0, 0, 0));
    }

    public synchronized List<DiskMark> all() {
        return List.copyOf(byStore.values());
    }

    /** Writes the file if a mark has changed. Blocks. After a failure, the next call tries again. */
    public void save() {
        List<DiskMark> marks = all();
        if (marks.equals(saved)) {
            return;
        }
        try {
            DurableFile.replace(file, json.writeValueAsBytes(marks));
            saved = marks;
            hasWarned = false;
        } catch (IOException failed) {
            if (!hasWarned) {
                LOG.warnf("cannot save the marks of the stores' disks, will retry: %s", failed.getMessage());
            }
            hasWarned = true;
        }
    }
}
