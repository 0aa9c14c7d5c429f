package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * MicroRaft logs exceptions of its state machine and continues with a state that no longer matches. The failure must
 * therefore reach the replica, which applies nothing more (S3).
 */
class GroupStateTest {
    private final List<Exception> told = new ArrayList<>();
    private final Failing failing = new Failing();
    private final Engine engine = new Engine(() -> 0, new Random(1), null, null, null, () -> {});
    private final Applier applier = new Applier(failing, engine, new ApplyThread(Runnable::run, false), new Listener());
    private final GroupState state = new GroupState(failing, applier, new Listener());

    @Test
    void anEntryThatCannotBeApplied() {
        Operation.Batch batch = new Operation.Batch(List.of(new byte[1]), List.of());
        assertThatThrownBy(() -> state.runOperation(1, batch)).hasMessageContaining("broken disk");
        assertThat(told).hasSize(1);
    }

    @Test
    void anEntryThatIsCommittedAfterAFailureHasAnUnknownOutcome() {
        List<Command.Failure> failures = new ArrayList<>();
        Command command = new SimCommand(1, () -> {}, failures::add);
        assertThatThrownBy(() -> state.runOperation(1, new Operation.Batch(List.of(new byte[1]), List.of())))
                .hasMessageContaining("broken disk");

        state.runOperation(2, new Operation.Batch(List.of(command.bytes()), List.of(command)));

        assertThat(failures).containsExactly(Command.Failure.UNKNOWN);
    }

    @Test
    void aSnapshotThatCannotBeInstalled() {
        state.stage(7, Path.of("gone"));
        assertThatThrownBy(() -> state.installSnapshot(7, List.of())).hasMessageContaining("no such file");
        assertThat(told).hasSize(1);
    }

    @Test
    void aSnapshotWhoseFilesWereDeleted() {
        state.stage(7, Path.of("gone"));
        state.unstage();
        assertThat(state.stagedIndex()).isZero();
        assertThatThrownBy(() -> state.installSnapshot(7, List.of())).hasMessageContaining("files are at index 0");
        assertThat(told).hasSize(1);
    }

    private final class Listener implements GroupState.Listener, Applier.Owner {
        @Override
        public Entry entry(long index) {
            throw new AssertionError("no entry is heavy");
        }

        @Override
        public void touch() {}

        @Override
        public void committed(long index, Operation operation) {
            throw new AssertionError("nothing was applied");
        }

        @Override
        public void membersCommitted(long index) {}

        @Override
        public void skipped(long index) {}

        @Override
        public void installed(long index) {
            throw new AssertionError("nothing was installed");
        }

        @Override
        public void stateFailed(Exception cause) {
            told.add(cause);
        }
    }

    private static final class Failing implements StateMachine {
        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public void apply(LogEntry entry) throws IOException {
            throw new IOException("broken disk");
        }

        @Override
        public void advance(long index) {}

        @Override
        public void write() {}

        @Override
        public void endOfTurn() {}

        @Override
        public long durableIndex() {
            return 0;
        }

        @Override
        public void requestFlush() {}

        @Override
        public SnapshotFiles snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean hasSpaceToInstall() {
            return true;
        }

        @Override
        public void install(Path directory) throws IOException {
            throw new IOException("no such file");
        }

        @Override
        public void close() {}
    }
}
