package dev.ashlar.store.watch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Budget;

import static org.assertj.core.api.Assertions.assertThat;

/** A watch that resumes on a store that hears nothing of the second shard. */
class CatchUpTest {
    private static final int SHARDS = 2;
    private static final long[] CURSOR = {1, 7};

    private final Vertx vertx = Vertx.vertx();
    private final UnsentBytes unsent = new UnsentBytes(1 << 20, Budget.ofHeap().defaultAccount());
    private final List<Subscription> caughtUp = new ArrayList<>();
    private ShardsOnDisk shards;
    private CatchUp catchUp;

    @BeforeEach
    void open() throws IOException {
        shards = new ShardsOnDisk(SHARDS - 1);
        shards.put(0, "k", new byte[0]);
        ShardTailer tailer = new ShardTailer(shards, SHARDS, () -> {});
        tailer.advance(System.nanoTime(), (shard, event) -> {}, shard -> {});
        assertThat(tailer.positions()).containsExactly(1, -1);
        catchUp = new CatchUp(shards, tailer, unsent, position -> "", () -> {});
    }

    @AfterEach
    void close() throws IOException {
        shards.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** Regression: a resumed watch of one key ended with {@code compacted} while another shard was silent. */
    @Test
    void itsCursorIsNotAheadInAShardThatDoesNotMatterToIt() {
        Subscription ofOneKey = watch(new Filter("k", true, 0, Client.PLAIN), CURSOR);
        catchUp.run(0, caughtUp::add);
        assertThat(caughtUp).containsExactly(ofOneKey);
    }

    /** Control: in a shard that concerns the watch, the same cursor is ahead. */
    @Test
    void itsCursorIsAheadInAShardThatDoes() {
        watch(new Filter("k", true, 0, Client.PLAIN), new long[] {2, 0});
        catchUp.run(0, caughtUp::add);
        assertThat(caughtUp).isEmpty();
        assertThat(catchUp.size()).isEqualTo(1);
    }

    @Test
    void watchesThatResumeTogetherShareOneRead() {
        long readsBefore = shards.reads.get();
        for (int i = 0; i < 100; i++) {
            watch(new Filter("k" + i, true, 0, Client.PLAIN), new long[] {0, 0});
        }

        for (int run = 0; run < 100; run++) {
            catchUp.run(0, caughtUp::add);
        }

        assertThat(caughtUp).hasSize(100);
        assertThat(shards.reads).hasValue(readsBefore + 1);
    }

    private Subscription watch(Filter filter, long[] position) {
        Subscription made = new Subscription(
                filter, vertx.getOrCreateContext(), new Client(true), position.clone(), 0, unsent, () -> {});
        catchUp.add(made);
        return made;
    }
}
