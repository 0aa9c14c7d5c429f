package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Histories in which processes change between this engine and that of the last release. They need a build of that
 * release, so the name of this class lacks "Test", and only the suite {@code histories} runs it.
 */
class LastReleaseHistories {
    @Test
    void nothingIsLostAndAMajorityWrites(@TempDir(factory = SimDisks.class) Path directory)
            throws IOException, ReflectiveOperationException {
        try (SimRelease release = SimRelease.last()) {
            SimEngine.Version engine = release.engine();
            assertThat(engine.getClass().getClassLoader().loadClass(Engine.class.getName()))
                    .isNotSameAs(Engine.class);

            OverlappingFaultsHistory.playVariant(directory, faults -> {
                faults.strikeStates();
                faults.mixWith(engine);
            });
        }
    }
}
