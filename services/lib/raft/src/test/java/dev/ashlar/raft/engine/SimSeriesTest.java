package dev.ashlar.raft.engine;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SimSeriesTest {
    @Test
    void aSeriesReportsAllItsFailingSeeds(@TempDir Path directory) {
        assertThatThrownBy(() -> SimSeries.play(10, 5, directory, (seed, _) -> {
                    if (seed % 2 == 0) {
                        throw new AssertionError("even");
                    }
                }))
                .hasMessage("3 of 5 histories failed\nseed 10: even\nseed 12: even\nseed 14: even");
    }
}
