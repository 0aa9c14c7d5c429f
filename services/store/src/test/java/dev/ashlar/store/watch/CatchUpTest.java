package dev.ashlar.store.watch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"a/7", "a/", "b/1", "none", ""})
    void aWatchThatSkipsGetsTheEventsAndCursorsOfOneThatReadsAll(String text) throws IOException {
        Random random = new Random(text.hashCode());
        for (int i = 0; i < 2_000; i++) {
            String key = random.nextInt(200) == 0 ? "a/" + random.nextInt(9) : "b/" + random.nextInt(500);
            shards.put(0, i == 1_000 ? "a/7" : key, new byte[i % 700 == 0 ? 200_000 : 500]);
        }
        ShardTailer tailer = new ShardTailer(shards, 1, () -> {});
        tailer.advance(System.nanoTime(), (shard, event) -> {}, shard -> {});
        shards.put(0, "a/7", new byte[0]); // The feed has not delivered this event yet.
        Filter filter = new Filter(text, text.equals("a/7"), 0, Client.WITH_CURSORS);

        long readsBefore = shards.reads.get();
        List<String> plain = catchUp(tailer, filter);
        long plainReads = shards.reads.getAndSet(0) - readsBefore;
        shards.skips = true;
        List<String> skipping = catchUp(tailer, filter);

        assertThat(skipping).isEqualTo(plain);
        assertThat(plain.isEmpty()).isEqualTo(text.equals("none"));
        if (text.equals("none")) {
            assertThat(shards.reads.get()).isLessThan(plainReads);
        }
    }

    private List<String> catchUp(ShardTailer tailer, Filter filter) {
        CatchUp alone = new CatchUp(shards, tailer, unsent, position -> "" + position[0], () -> {});
        Client client = new Client(true);
        Context loop = vertx.getOrCreateContext();
        Subscription watch = new Subscription(filter, loop, client, new long[] {1}, 0, unsent, () -> {});
        alone.add(watch);
        while (!alone.isEmpty()) {
            alone.run(0, caughtUp::add);
            CompletableFuture.runAsync(() -> {}, task -> loop.runOnContext(now -> task.run()))
                    .join();
        }
        assertThat(caughtUp).contains(watch);
        assertThat(watch.position).containsExactly(tailer.positions());
        return List.copyOf(client.got);
    }

    private Subscription watch(Filter filter, long[] position) {
        Subscription made = new Subscription(
                filter, vertx.getOrCreateContext(), new Client(true), position.clone(), 0, unsent, () -> {});
        catchUp.add(made);
        return made;
    }
}
