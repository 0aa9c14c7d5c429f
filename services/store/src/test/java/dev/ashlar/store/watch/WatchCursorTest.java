package dev.ashlar.store.watch;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Golden test: a client resumes with its cursor at a store of any release. */
class WatchCursorTest {
    private static final String CLUSTER = "11111111-1111-1111-1111-111111111111";
    private static final String CURSOR = "AUCBvOcArAKAgICAgCA";

    @Test
    void aCursorHasTheTextOfTheRelease() {
        long[] revisions = {0, 300, 1L << 40};

        assertThat(WatchCursor.encode(CLUSTER, revisions)).isEqualTo(CURSOR);
        assertThat(WatchCursor.decode(CURSOR, CLUSTER, 3)).isEqualTo(revisions);
    }
}
