package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;

class CommandQueueTest {
    private record Numbered(byte number, int rows) implements Command {
        @Override
        public byte[] bytes() {
            return new byte[] {number};
        }

        @Override
        public void failed(Failure failure) {}
    }

    /**
     * An entry is applied within one turn of the engine. Hundreds of long commands would block the engine for minutes
     * (S8).
     */
    @Test
    void aLongCommandIsTheLastOfItsEntry() {
        CommandQueue queue = new CommandQueue();
        for (byte number = 1; number <= 7; number++) {
            assertThat(queue.offer(new Numbered(number, number == 3 || number == 4 ? Limits.ENTRY_ROWS_MAX : 1)))
                    .isTrue();
        }
        List<Integer> sizes = new ArrayList<>();
        while (!queue.isEmpty()) {
            sizes.add(queue.take().commands().size());
        }
        assertThat(sizes).containsExactly(3, 1, 3);
    }

    @Test
    void theRowsOfAnEntryAreBoundedTogether() {
        CommandQueue queue = new CommandQueue();
        for (byte number = 1; number <= 5; number++) {
            assertThat(queue.offer(new Numbered(number, Limits.ENTRY_ROWS_MAX / 2 + 1)))
                    .isTrue();
        }
        assertThat(queue.take().commands()).hasSize(2);
        assertThat(queue.take().commands()).hasSize(2);
        assertThat(queue.take().commands()).hasSize(1);
    }

    /** The parts must be applied together, so they share an entry; a full batch never takes only some of them. */
    @Test
    void thePartsOfACommandStayTogether() {
        CommandQueue queue = new CommandQueue();
        List<Numbered> parts =
                IntStream.range(0, 600).mapToObj(i -> new Numbered((byte) i, 1)).toList();
        queue.offer(new Numbered((byte) 1, 1));
        queue.offer(new Together(parts));
        queue.offer(new Numbered((byte) 2, 1));
        Operation.Batch batch = queue.take();
        assertThat(batch.commands()).hasSize(601);
        assertThat(batch.origins().subList(1, 601)).isEqualTo(parts);
        assertThat(queue.take().commands()).hasSize(1);
        assertThat(queue.isEmpty()).isTrue();
    }

    private record Together(List<Numbered> parts) implements Command {
        @Override
        public byte[] bytes() {
            throw new IllegalStateException("only its parts have bytes");
        }

        @Override
        public void failed(Failure failure) {}
    }
}
