package dev.ashlar.node.stop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class RunMarkerTest {
    @TempDir
    Path directory;

    @Test
    void onlyAPlannedStopIsNoCrash() {
        assertThat(new RunMarker(directory, "1").crash()).isEmpty();

        RunMarker second = new RunMarker(directory, "2");
        assertThat(second.crash()).contains("version 1", "was killed");

        second.failed("the disk is damaged");
        RunMarker third = new RunMarker(directory, "3");
        assertThat(third.crash()).contains("version 2", "exited: the disk is damaged");

        third.stopped();
        assertThat(new RunMarker(directory, "4").crash()).isEmpty();
    }

    @Test
    void aFileThatAPowerCutLeftEmptyIsACrash() throws IOException {
        Files.write(directory.resolve("running"), new byte[40]);

        assertThat(new RunMarker(directory, "1").crash()).contains("lost power");
    }

    @Test
    void aDiskThatRefusesTheFileStopsNothing() {
        RunMarker marker = new RunMarker(directory.resolve("missing"), "1");

        marker.stopped();

        assertThat(marker.crash()).isEmpty();
    }
}
