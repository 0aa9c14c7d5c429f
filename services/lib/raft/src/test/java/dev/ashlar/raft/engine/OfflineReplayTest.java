package dev.ashlar.raft.engine;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;

import static org.assertj.core.api.Assertions.assertThat;

class OfflineReplayTest {
    private static final Member LOCAL = new Member("a", 1);
    private static final int GROUP = 0;

    @TempDir
    Path wal;

    /**
     * A former leader has appended entries 3 to 5 in term 2. Then the snapshot at index 3 from the leader of term 4
     * arrived.
     */
    @Test
    void unacknowledgedEntriesAreNotReplayedAfterALaterSnapshot() throws Exception {
        try (SharedLog log = SharedLog.open(wal, new LogOptions(1 << 20, Long.MAX_VALUE, 0))) {
            log.writeGroup(GROUP, LOCAL, true, List.of(LOCAL), List.of());
            for (int index = 1; index <= 5; index++) {
                log.append(GROUP, index, 2, (byte) 0, new byte[] {1});
            }
            log.writeSnapshot(GROUP, new SnapshotMark(3, 4, 0, List.of(LOCAL), List.of()), false);
        }
        try (OfflineReplay replay = OfflineReplay.open(wal)) {
            assertThat(replay.tail(GROUP, 3)).isEqualTo(new OfflineReplay.Tail(3, 4, 3));
            SimState state = new SimState(() -> {});
            state.advance(3);
            assertThat(replay.replay(GROUP, state)).isZero();
            assertThat(replay.tail(GROUP, 2))
                    .as("before the snapshot has arrived")
                    .isEqualTo(new OfflineReplay.Tail(2, 2, 5));
        }
    }
}
