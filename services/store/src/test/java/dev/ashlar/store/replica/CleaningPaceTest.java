package dev.ashlar.store.replica;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

import static org.assertj.core.api.Assertions.assertThat;

class CleaningPaceTest {
    private static final long MS = 1_000_000;
    private static final Seen CLEAN = seen(true, false);
    private static final Seen COMPACTED = seen(true, true);
    private static final Seen REVOKING = seen(false, true);

    private final CleaningPace pace = new CleaningPace();

    @Test
    void aCleaningPausesOnlyWhileOthersWrite() {
        assertThat(pace.pauseNanos(List.of(CLEAN, COMPACTED), 10, 20 * MS)).isEqualTo(80 * MS);
        assertThat(pace.pauseNanos(List.of(CLEAN, COMPACTED), 11, 20 * MS)).isZero();
        assertThat(pace.pauseNanos(List.of(CLEAN, COMPACTED), 13, 500 * MS)).isEqualTo(200 * MS);
    }

    @Test
    void leasesEndAtFullSpeed() {
        assertThat(pace.pauseNanos(List.of(CLEAN), 10, 20 * MS)).isZero();
        assertThat(pace.pauseNanos(List.of(COMPACTED, REVOKING), 20, 20 * MS)).isZero();
    }

    private static Seen seen(boolean answers, boolean isCleaning) {
        return new Seen(1, 0, AuthRow.getDefaultInstance(), false, false, false, answers, isCleaning);
    }
}
