package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Seeded histories of groups that change their members under faults ({@link MemberHistory}), several in parallel. The
 * message of a failure contains the seed. {@code make test-histories HISTORIES=5000} runs more.
 */
@Tag("seeded")
class MemberHistoriesTest {
    private static final int HISTORIES = Integer.getInteger("engine.sim.histories", 100);
    private static final long FIRST_SEED = Long.getLong("engine.sim.seed", 1);

    @TempDir(factory = SimDisks.class)
    private Path directory;

    @Test
    void nothingAcknowledgedIsLostAndReplicasAreEqual() {
        AtomicInteger changes = new AtomicInteger();

        SimSeries.play(
                FIRST_SEED,
                HISTORIES,
                directory,
                (seed, place) -> changes.addAndGet(new MemberHistory(seed, seed % 4 != 0, false).play(place)));

        assertThat(changes.get()).as("changes of members").isGreaterThan(5 * HISTORIES);
    }

    /** Negative control: the checks detect the loss. */
    @Test
    void aLyingDiskIsCaught() {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 100; seed++) {
                        play(new MemberHistory(seed, true, true));
                    }
                })
                .isInstanceOf(AssertionError.class);
    }

    private int play(MemberHistory history) throws IOException {
        Path place = Files.createTempDirectory(directory, "history");
        int changes = history.play(place);
        FileTree.delete(place);
        return changes;
    }
}
