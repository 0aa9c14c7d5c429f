package dev.ashlar.store.legacy;

import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

import static org.assertj.core.api.Assertions.assertThat;

class OldRevisionsTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final long MINUTE_MS = 60_000;

    private final OldRevisions revisions = new OldRevisions();

    private long due(long revision, long bytes, long afterMs) {
        return due(revision, bytes, false, afterMs);
    }

    private long due(long revision, long bytes, boolean isCleaning, long afterMs) {
        return revisions.due(
                new Seen(revision, bytes, AuthRow.getDefaultInstance(), true, false, false, true, false),
                isCleaning,
                START_MS + afterMs);
    }

    @Test
    void nothingIsOldAtFirst() {
        assertThat(due(5, 100, 0)).isZero();
        assertThat(due(6, 200, MINUTE_MS)).isZero();
    }

    @Test
    void whatIsOlderThanAnHourGoesOnce() {
        due(5, 100, 0);
        due(50, 100, 30 * MINUTE_MS);

        assertThat(due(60, 100, 61 * MINUTE_MS)).isEqualTo(5);
        assertThat(due(60, 100, 62 * MINUTE_MS)).isZero();
        assertThat(due(60, 100, 91 * MINUTE_MS)).isEqualTo(50);
    }

    @Test
    void aManyTimesWrittenKeyspaceKeepsABoundedNumberOfVersions() {
        long compacted = 0;
        for (long revision = 1; revision < 5 * OldRevisions.REVISIONS_MAX; revision += 10_000) {
            compacted = Math.max(compacted, due(revision, 0, revision / 1_000));

            assertThat(revision - compacted).isLessThan(2 * OldRevisions.REVISIONS_MAX);
        }
        assertThat(compacted).isPositive();
    }

    @Test
    void aCompactionWaitsUntilTheLastOneIsCleanedUp() {
        due(5, 100, 0);

        assertThat(due(50, 100, true, 61 * MINUTE_MS)).isZero();
        assertThat(due(50, 100, false, 62 * MINUTE_MS)).isEqualTo(5);
    }

    @Test
    void largeValuesCountToo() {
        due(5, 0, 0);

        assertThat(due(6, OldRevisions.BYTES_MAX, 1)).isEqualTo(5);
    }
}
