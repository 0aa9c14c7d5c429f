package dev.ashlar.backup.job;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SortSpaceTest {
    @ParameterizedTest
    @CsvSource({"24, 100, true", "22, 100, false", "7, 20, true", "5, 20, false", "0, 0, false"})
    void theLargestFileLeavesMoreThanTheEvictionThreshold(long freeGib, long totalGib, boolean suffices) {
        assertThat(SortSpace.suffices(freeGib << 30, totalGib << 30)).isEqualTo(suffices);
    }

    @Test
    void aMissingDirectoryHasNoSpace(@TempDir Path directory) {
        assertThat(SortSpace.suffices(directory.resolve("missing"))).isFalse();
    }
}
