package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.microraft.RaftEndpoint;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.LogCrash;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.log.StoredEntry;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The log keeps four snapshot marks. An installed snapshot must have one, since the log begins there afterwards. The
 * mark from which a restart would begin until then must stay as well. Without both, the next start refuses the replica.
 */
class MarkOfAnInstalledSnapshotTest {
    private static final LogOptions OPTIONS = new LogOptions(64 << 10, 8 * (64 << 10), 0);
    private static final Member LOCAL = new Member("store-0.0", 1);

    @TempDir
    private Path directory;

    private SharedLog log;
    private Engine engine;
    private RaftStoreAdapter group;

    @BeforeEach
    void fourMarksAheadOfTheState() throws IOException {
        log = LogCrash.openWithoutSync(directory, OPTIONS);
        engine = new Engine(System::nanoTime, new Random(1), log, null, null, () -> {});
        group = new RaftStoreAdapter(1, LOCAL, engine, new PayloadCache(1 << 20));
        group.persistAndFlushInitialGroupMembers(members());
        for (long index = 16; index <= 64; index += 16) {
            group.persistSnapshotChunk(chunk(index));
        }
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @Test
    void anOwnMarkIsSkippedUntilTheStateHasReachedOne() throws IOException {
        group.persistSnapshotChunk(chunk(80));
        assertThat(marksAfterRestart()).containsExactly(16L, 32L, 48L, 64L);
    }

    @Test
    void theMarkOfAnInstalledSnapshotReplacesTheNewest() throws IOException {
        engine.outbox().durable(engine.syncNumber());
        group.release(16);
        group.mark(chunk(200));
        assertThat(marksAfterRestart()).containsExactly(16L, 32L, 48L, 200L);
    }

    @Test
    void anUnneededMarkIsDropped() throws IOException {
        engine.outbox().durable(engine.syncNumber());
        group.release(40);
        group.persistSnapshotChunk(chunk(80));
        assertThat(marksAfterRestart()).containsExactly(32L, 48L, 64L, 80L);
    }

    /** This replica may have acknowledged the entries, and the state may fail to install the snapshot. */
    @Test
    void entriesStayUntilTheSnapshotIsInstalled() throws IOException {
        group.persistLogEntries(List.of(entry(1), entry(2), entry(3)));

        group.installing(() -> group.truncateLogEntriesFrom(2));

        assertThat(entriesAfterRestart()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void entriesAreDroppedWithTheInstallation() throws IOException {
        group.persistLogEntries(List.of(entry(1), entry(2), entry(3)));

        group.installing(() -> {
            group.truncateLogEntriesFrom(2);
            group.installed(2);
        });

        assertThat(entriesAfterRestart()).isEmpty();
    }

    private List<Long> entriesAfterRestart() throws IOException {
        restart();
        return log.groups().get(1).entries().stream().map(StoredEntry::index).toList();
    }

    private static LogEntry entry(long index) {
        return new Models()
                .createLogEntryBuilder()
                .setIndex(index)
                .setTerm(1)
                .setOperation(new Operation.Batch(List.of(new byte[] {1}), List.of()))
                .build();
    }

    private void restart() throws IOException {
        log.close();
        log = LogCrash.openWithoutSync(directory, OPTIONS);
    }

    private List<Long> marksAfterRestart() throws IOException {
        restart();
        return log.groups().get(1).marks().stream().map(SnapshotMark::index).toList();
    }

    private static SnapshotChunk chunk(long index) {
        return Codec.chunk(index, 1, members());
    }

    private static RaftGroupMembersView members() {
        List<RaftEndpoint> local = List.of(new Endpoint(LOCAL));
        return new DefaultRaftGroupMembersViewOrBuilder()
                .setLogIndex(0)
                .setMembers(local)
                .setVotingMembers(local)
                .build();
    }
}
