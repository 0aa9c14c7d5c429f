package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.disk.FileTree;

/** Seeded histories with overlapping faults ({@link OverlappingFaultsHistory}). The suite {@code histories} runs more. */
class OverlappingFaultsHistoriesTest {
    private static final int HISTORIES = Integer.getInteger("ashlar.sim.histories", 66);
    private static final long FIRST_SEED = Long.getLong("ashlar.sim.seed", 1);

    @Test
    void nothingIsLostAndAMajorityWrites(@TempDir(factory = SimDisks.class) Path directory) throws IOException {
        for (int played = 1; played <= HISTORIES; played++) {
            Path place = directory.resolve("history-" + played);
            new OverlappingFaultsHistory(FIRST_SEED + played - 1, place).play();
            FileTree.delete(place);
            if (played % 250 == 0) {
                System.out.println(played + " of " + HISTORIES + " histories with overlapping faults");
            }
        }
    }

    @Test
    void aSoleVoterAppendsAPromotionAndCrashesBeforeItsTermIsDurable(
            @TempDir(factory = SimDisks.class) Path directory) {
        new OverlappingFaultsHistory(4291, directory).play();
    }
}
