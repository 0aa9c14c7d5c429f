package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.archive.ArchivedEntry;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.Position;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a replay refuses, although every object has its checksum. */
class ShardReplayTest {
    /** The entry that begins a term. */
    private static final ArchivedEntry EMPTY = new ArchivedEntry(1, (byte) 2, new byte[0]);

    /** A batch with one verify command. */
    private static final ArchivedEntry VERIFY =
            new ArchivedEntry(1, (byte) 1, new byte[] {0, 0, 0, 1, 0, 0, 0, 1, 'V'});

    private final RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        resources.close();
    }

    private String replay(Mark target, EntryRun... runs) throws IOException {
        try (ShardReplay replay = new ShardReplay(
                0,
                KvStateMachine.open(resources, new RowCache(), new Formats1To3(), directory.resolve("state")),
                target,
                _ -> _ -> {})) {
            for (EntryRun run : runs) {
                replay.apply(run);
            }
            var unused = replay.export(new BackupOutput(
                    OutputStream.nullOutputStream(),
                    new BackupHeader("c", 0, "test", 1),
                    new BackupOutput.Form(ExcludedKeyspaces.NONE, false),
                    _ -> {}));
            return replay.applied() + ", " + replay.evidence();
        }
    }

    private static EntryRun run(Position after, ArchivedEntry... entries) {
        return new EntryRun(after, List.of(entries));
    }

    private static Mark mark(Position position) {
        return new Mark(position, 4, 0, 0);
    }

    @Test
    void overlappingRunsAreAppliedOnceAndNotBeyondTheMark() throws IOException {
        assertThat(replay(
                        mark(EMPTY.at(3)),
                        run(Position.unknown(0), EMPTY, EMPTY),
                        run(EMPTY.at(1), EMPTY, EMPTY, VERIFY)))
                .startsWith("3, ");
    }

    @Test
    void entriesBetweenTwoRunsAreMissed() {
        assertThatThrownBy(() -> replay(mark(EMPTY.at(4)), run(Position.unknown(0), EMPTY), run(EMPTY.at(3), EMPTY)))
                .hasMessageContaining("entries 2 to 3 are missing");
    }

    @Test
    void entriesBeforeTheMarkAreMissed() {
        assertThatThrownBy(() -> replay(mark(EMPTY.at(2)), run(Position.unknown(0), EMPTY)))
                .hasMessageContaining("are missing");
    }

    @Test
    void aRunOfAnotherHistoryIsRefused() {
        assertThatThrownBy(() -> replay(mark(EMPTY.at(2)), run(Position.unknown(0), EMPTY), run(VERIFY.at(1), EMPTY)))
                .hasMessageContaining("two different entries 1");
    }

    @Test
    void aStateThatDiffersFromTheLeadersIsRefused() {
        assertThatThrownBy(() -> replay(new Mark(EMPTY.at(2), 4, 1, 12_345), run(Position.unknown(0), VERIFY, EMPTY)))
                .hasMessageContaining("differs from the leader's at entry 1");
    }

    @Test
    void aNewerDataFormatIsRefused() {
        Cut cut = new Cut(0, 1, List.of(new Mark(EMPTY.at(1), DataDirectory.FORMAT + 1, 0, 0)));

        assertThatThrownBy(() -> ArchiveRecovery.checkFormat(cut))
                .hasMessageContaining("recover with the version of the cluster");
    }
}
