package dev.ashlar.raft.engine;

import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded histories with overlapping faults ({@link OverlappingFaultsHistory}). The suite {@code histories} runs more. */
@Tag("seeded")
class OverlappingFaultsHistoriesTest {
    @Test
    void nothingIsLostAndAMajorityWrites(@TempDir(factory = SimDisks.class) Path directory) {
        OverlappingFaultsHistory.playAll(directory);
    }

    @Test
    void theSameHoldsWhenStatesFail(@TempDir(factory = SimDisks.class) Path directory) {
        OverlappingFaultsHistory.playVariant(directory, SimOverlappingFaults::strikeStates);
    }
}
