package dev.ashlar.etcd.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class EtcdLoadTest {
    private static final int MANY = 100_000;

    private final Load store = EtcdLoad.ofStore(new Budget(Budget.Sizes.ofHeap(368 << 20)));
    private final Load greedy = store.ofKeyspace(1);
    private final Load other = store.ofKeyspace(2);

    /** Begins things until one is refused. Returns what ends them. */
    private static List<Runnable> fill(Supplier<Runnable> next) {
        List<Runnable> begun = new ArrayList<>();
        try {
            while (begun.size() < MANY) {
                begun.add(next.get());
            }
        } catch (EtcdException refused) {
            assertThat(refused).hasMessage("etcdserver: too many requests");
        }
        return begun;
    }

    @Test
    void strangersLeaveStreamsForTheKeyspaces() {
        Load team = store.ofKeyspace(3);

        assertThatThrownBy(() -> IntStream.range(0, 20_000).forEach(i -> team.strangers().stream()))
                .hasMessage(EtcdError.TOO_MANY_REQUESTS.text());

        assertThat(team.stream()).isNotNull();
    }

    @Test
    void requestsBeyondTheRateEndNoLease() {
        Load team = store.ofKeyspace(3);
        team.limit(1);

        assertThatThrownBy(() ->
                        IntStream.range(0, 100).forEach(i -> request(team, 1).run()))
                .hasMessage(EtcdError.TOO_MANY_REQUESTS.text());

        assertThat(team.keepAliveStream()).isNotNull();
        assertThat(team.keepAlive()).isNotNull();
    }

    @Test
    void aKeyspaceThatTakesAllItCanLeavesRoomForOthers() {
        assertThat(fill(() -> request(greedy, 10))).hasSize(1_000);
        assertThat(fill(greedy::stream)).hasSize(5_000);
        assertThat(fill(() -> {
                    greedy.watch();
                    return () -> {};
                }))
                .hasSize(20_000);

        request(other, 1 << 20).run();
        other.stream().run();
        other.watch();

        assertThat(greedy.refused()).isEqualTo(3);
        assertThat(other.refused()).isZero();
        assertThat(other.watches()).isOne();
    }

    @Test
    void largeRequestsHaveALimitOfTheirOwn() {
        List<Runnable> begun = fill(() -> request(greedy, 1 << 20));
        assertThat(begun).hasSize(16);

        begun.getFirst().run();

        request(greedy, 1 << 20);
        assertThatThrownBy(() -> request(greedy, 1 << 20)).isInstanceOf(EtcdException.class);
    }

    @Test
    void waitersAreLimitedByTheirBytes() {
        List<Runnable> waiting = fill(() -> greedy.waiter(1 << 20));

        assertThat(waiting).hasSizeBetween(2, 8);
        other.waiter(100).run();
        request(greedy, 1 << 20).run();
        waiting.forEach(Runnable::run);
        assertThat(greedy.account().reserved(Resource.SESSION_BYTES)).isZero();
    }

    @Test
    void whatHasEndedCountsNoMore() {
        fill(() -> request(greedy, 10)).forEach(Runnable::run);
        fill(greedy::stream).forEach(Runnable::run);

        assertThat(fill(() -> request(greedy, 10))).hasSize(1_000);
        assertThat(fill(greedy::stream)).hasSize(5_000);
    }

    @Test
    void requestsBeyondTheRateAreRefused() {
        greedy.limit(1);

        assertThat(fill(() -> {
                    request(greedy, 10).run();
                    return () -> {};
                }))
                .hasSizeBetween(5, 10);
        assertThat(greedy.begun()).isBetween(5L, 10L);
        request(other, 10);
    }

    @Test
    void everyKeyspaceButTheDefaultOneHasARate() {
        assertThat(EtcdLoad.requestsPerS(KeyspaceEntry.getDefaultInstance())).isZero();
        assertThat(EtcdLoad.requestsPerS(KeyspaceEntry.newBuilder().setNumber(1).build()))
                .isEqualTo(Load.REQUESTS_PER_S);
        assertThat(EtcdLoad.requestsPerS(
                        KeyspaceEntry.newBuilder().setRequestsPerS(7).build()))
                .isEqualTo(7);
    }

    @Test
    void aSlowKeyspaceQueuesItsOwnRequestsButNoKeepAliveAndNoOtherKeyspace() throws Exception {
        Budget budget = new Budget(Budget.Sizes.ofHeap(368 << 20));
        ConcurrencyLimits limits = new ConcurrencyLimits(budget, 1, _ -> false);
        for (long second = 0; second < 2_000; second++) {
            assertThat(limits.of(1).tryEnter()).isTrue();
            limits.of(1).left(2, TimeUnit.SECONDS.toNanos(second));
        }
        Load slow = EtcdLoad.ofStore(budget, limits).ofKeyspace(1);
        Load quiet = slow.ofKeyspace(2);
        Promise<Void> responses = Promise.promise();
        Vertx vertx = Vertx.vertx();
        try {
            List<Future<Void>> calls = await(vertx.executeBlocking(() -> IntStream.range(0, 900)
                    .mapToObj(_ -> EtcdLoad.withinLimit(slow, responses::future))
                    .toList()));

            assertThat(limits.of(1).inFlight()).isEqualTo(ConcurrencyLimit.UNQUEUED_MIN);
            assertThat(fill(() -> httpRequest(slow))).hasSize(Limits.CONCURRENCY_MIN / 2);
            assertThat(slow.keepAlive()).isNotNull();
            assertThat(fill(() -> httpRequest(quiet))).hasSize(1_000);

            responses.complete();
            await(Future.all(calls));
        } finally {
            await(vertx.close());
        }
    }

    /** Begins a request while the queue is full, so that the request is admitted or refused at once. Returns what ends it. */
    private static Runnable request(Load load, long size) {
        Reservation memory = load.account().empty(Resource.REQUEST_BYTES);
        try (Reservation queue = load.account().empty(Resource.SESSION_BYTES)) {
            queue.resize(Integer.MAX_VALUE);
            Reservation request = EtcdLoad.admit(
                            load, size, memory, Promise.<Void>promise().future())
                    .result();
            return () -> List.of(request, memory).forEach(Reservation::close);
        }
    }

    @Test
    void theQueueOfAKeyspaceHoldsUpNeitherItsHttpClientsNorABusierKeyspace() {
        fill(() -> request(greedy, 10));

        var queued = greedy.account().reserve(Resource.REQUESTS, 1, 60_000);

        assertThat(fill(() -> httpRequest(greedy))).hasSize(500);
        assertThat(fill(() -> request(store.ofKeyspace(0), 10))).hasSize(4_096);
        assertThat(queued.cancel(false)).isTrue();
    }

    private static Runnable httpRequest(Load load) {
        return load.tryHttpRequest(() -> 0).orElseThrow(EtcdError.TOO_MANY_REQUESTS::exception);
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
