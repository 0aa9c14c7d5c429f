package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.backup.archive.Cut;

import static org.assertj.core.api.Assertions.assertThat;

class GapLogTest {
    @Test
    void everyGapIsLoggedWithItsReason() {
        List<String> lines = new ArrayList<>();
        ArchiverState state = new ArchiverState();
        GapLog gaps = new GapLog(state, new Notes(lines::add, "polling"));

        gaps.polled(new Cut(0, 5, List.of()));
        gaps.failed(new IOException("a transfer that leaves no gap"));
        gaps.polled(new Cut(1_100, 1_105, List.of()));
        gaps.polled(new Cut(2_100, 3_600, List.of()));
        gaps.failed(new IOException("no leader"));
        gaps.polled(new Cut(5_000, 5_100, List.of()));

        assertThat(lines)
                .satisfiesExactly(
                        slow -> assertThat(slow).contains("03.100Z to", "took 1500 ms"),
                        failed -> assertThat(failed).endsWith("05.100Z: no leader"));
        assertThat(state.gapMs()).isEqualTo(1_500);
    }
}
