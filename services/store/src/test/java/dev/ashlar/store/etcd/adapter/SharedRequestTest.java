package dev.ashlar.store.etcd.adapter;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SharedRequestTest {
    private static final long NEVER_MS = 3_600_000;

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final BlockingQueue<Promise<Integer>> sent = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private Future<Integer> request() {
        Promise<Integer> response = Promise.promise();
        sent.add(response);
        return response.future();
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, run -> loop.runOnContext(now -> run.run()))
                .join();
    }

    @Test
    void callersNeverGetTheResponseToAnEarlierRequest() {
        SharedRequest<Integer> shared = new SharedRequest<>(this::request, NEVER_MS);
        Future<Integer> first = onLoop(shared::send);
        List<Future<Integer>> later = onLoop(() -> List.of(shared.send(), shared.send()));
        assertThat(sent).hasSize(1);

        onLoop(() -> sent.remove().tryFail("no leader"));
        onLoop(() -> sent.remove().tryComplete(2));

        assertThat(first.cause()).hasMessage("no leader");
        assertThat(later).extracting(Future::result).containsExactly(2, 2);
        assertThat(sent).isEmpty();
        assertThat(onLoop(shared::send).isComplete()).isFalse();
        assertThat(sent).as("a caller that is alone does not wait").hasSize(1);
    }

    @Test
    void aRequestThatHangsHoldsUpNoLaterCaller() throws InterruptedException {
        SharedRequest<Integer> shared = new SharedRequest<>(this::request, 1);
        Future<Integer> first = onLoop(shared::send);
        Promise<Integer> hanging = sent.remove();
        Future<Integer> second = onLoop(shared::send);

        Promise<Integer> next = sent.poll(2, TimeUnit.MINUTES);
        onLoop(() -> next.tryComplete(2));
        onLoop(() -> hanging.tryComplete(1));

        assertThat(List.of(first, second)).extracting(Future::result).containsExactly(1, 2);
        assertThat(sent).isEmpty();
    }
}
