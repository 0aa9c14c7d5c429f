package dev.ashlar.store.replica;

import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

import static org.assertj.core.api.Assertions.assertThat;

class CleaningPaceTest {
    private static final long MS = 1_000_000;

    private final CleaningPace pace = new CleaningPace();

    @Test
    void aStepAfterAWriteWaitsForTheInterval() {
        assertThat(pace.admits(1, seen(10, true), 0)).isTrue();

        assertThat(pace.admits(1, seen(11, true), 149 * MS)).isFalse();
        assertThat(pace.takeDeferred()).isTrue();
        assertThat(pace.admits(1, seen(12, true), 150 * MS)).isTrue();
        assertThat(pace.takeDeferred()).isFalse();
    }

    @Test
    void theWritesOfAnotherKeyspaceDelayNothing() {
        for (int step = 0; step < 3; step++) {
            assertThat(pace.admits(1, seen(10 + step, true), step * MS)).isEqualTo(step == 0);
            assertThat(pace.admits(2, seen(7, true), step * MS)).isTrue();
        }
    }

    @Test
    void revocationsAndDeletedKeyspacesNeverWait() {
        for (int step = 0; step < 3; step++) {
            assertThat(pace.admits(1, seen(10 + step, false), step * MS)).isTrue();
            assertThat(pace.admits(2, Optional.empty(), step * MS)).isTrue();
        }
    }

    @Test
    void aKeyspaceThatTakesNoFurtherStepIsForgotten() {
        for (int number = 1; number <= 100; number++) {
            assertThat(pace.admits(number, seen(10, true), 150 * MS * number)).isTrue();
        }

        assertThat(pace.rememberedSteps()).isOne();
    }

    private static Optional<Seen> seen(long revision, boolean answers) {
        return Optional.of(new Seen(revision, 0, AuthRow.getDefaultInstance(), false, false, false, answers, true));
    }
}
