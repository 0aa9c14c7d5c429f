package dev.ashlar.raft.engine;

import java.nio.file.Path;
import java.util.stream.LongStream;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeded histories with overlapping faults ({@link OverlappingFaultsHistory}). The suite {@code histories} runs more. */
class OverlappingFaultsHistoriesTest {
    static LongStream seeds() {
        long first = Long.getLong("ashlar.sim.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("ashlar.sim.histories", 66));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostAndAMajorityWrites(long seed, @TempDir Path directory) {
        new OverlappingFaultsHistory(seed, directory).play();
    }
}
