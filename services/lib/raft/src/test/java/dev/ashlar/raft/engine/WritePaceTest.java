package dev.ashlar.raft.engine;

import java.io.IOException;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;

class WritePaceTest {
    private static final boolean LEADS = true;

    private final SimState state = new SimState(() -> {});
    /** The clock stands still, so the last write was just now. */
    private final Engine engine = new Engine(() -> 0, new Random(1), null, null, null, () -> {});

    private final WritePace pace = new WritePace(state, engine, () -> {});
    private long index;

    @Test
    void aFollowerWaits() throws IOException {
        apply(false);
        pace.endTurn(!LEADS);
        assertThat(pace.isWritten()).isFalse();
        assertThat(state.applied()).isEmpty();
    }

    @Test
    void aLeaderWritesAtOnceWhateverTheOriginOfTheEntry() throws IOException {
        apply(false);
        pace.endTurn(LEADS);
        assertThat(state.applied()).hasSize(1);
    }

    @Test
    void aFormerLeaderWritesAtOnceWhileClientsWait() throws IOException {
        apply(true);
        pace.endTurn(!LEADS);
        assertThat(state.applied()).hasSize(1);
    }

    private void apply(boolean submittedHere) throws IOException {
        SimCommand command = new SimCommand(++index, () -> {}, failure -> {});
        Operation.Batch batch =
                new Operation.Batch(List.of(command.bytes()), submittedHere ? List.of(command) : List.of());
        state.apply(new LogEntry(index, batch.commands(), batch.origins()));
        pace.applied(batch);
    }
}
