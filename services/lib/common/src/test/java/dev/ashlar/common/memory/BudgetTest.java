package dev.ashlar.common.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;

import static dev.ashlar.common.memory.Resource.REQUEST_BYTES;
import static dev.ashlar.common.memory.Resource.RESPONSE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BudgetTest {
    private static final long MIB = 1 << 20;
    private static final long FOREVER_MS = 600_000;
    private static final Budget.Sizes SIZES = new Budget.Sizes(64 * MIB, 64 * MIB, 64 * MIB, 100);

    private final Budget budget = new Budget(SIZES);
    private final Account greedy = budget.account(1);
    private final Account other = budget.account(2);

    private static List<Reservation> fill(Account account, long each) {
        List<Reservation> held = new ArrayList<>();
        for (Optional<Reservation> next = account.tryReserve(RESPONSE_BYTES, each);
                next.isPresent();
                next = account.tryReserve(RESPONSE_BYTES, each)) {
            held.add(next.get());
        }
        return held;
    }

    @Test
    void anAccountUsesMostOfAnIdlePoolAndLeavesRoomForOthers() {
        assertThat(fill(greedy, MIB)).hasSize(45);

        assertThat(other.tryReserve(RESPONSE_BYTES, 8 * MIB)).isPresent();
        assertThat(greedy.tryReserve(RESPONSE_BYTES, 1_000)).isPresent();
        assertThat(greedy.tryReserve(REQUEST_BYTES, 8 * MIB)).isPresent();
    }

    @Test
    void aSmallClientFindsRoomHoweverManyAccountsAreGreedy() {
        for (int keyspace = 10; keyspace < 30; keyspace++) {
            fill(budget.account(keyspace), MIB);
            fill(budget.account(keyspace), 4_096);
            var unused = budget.account(keyspace).reserve(RESPONSE_BYTES, 4_096, FOREVER_MS);
        }

        assertThat(budget.reserved(RESPONSE_BYTES)).isLessThanOrEqualTo(64 * MIB);
        assertThat(other.tryReserve(RESPONSE_BYTES, 1_000)).isPresent();
    }

    @Test
    void anOverdrawnPoolStillServesAnAccountThatHoldsLittle() {
        greedy.empty(RESPONSE_BYTES).resize(100 * MIB);

        assertThat(greedy.hasRoom(RESPONSE_BYTES)).isFalse();
        assertThat(other.tryReserve(RESPONSE_BYTES, 1_000)).isPresent();
        assertThat(other.tryReserve(RESPONSE_BYTES, MIB)).isEmpty();
    }

    @Test
    void theAccountThatHoldsLeastIsServedFirst() {
        List<Reservation> held = fill(greedy, 10 * MIB);
        CompletableFuture<Reservation> earlier = greedy.reserve(RESPONSE_BYTES, 10 * MIB, FOREVER_MS);
        CompletableFuture<Reservation> later = other.reserve(RESPONSE_BYTES, 25 * MIB, FOREVER_MS);
        assertThat(later).isNotDone();
        assertThat(greedy.tryReserve(RESPONSE_BYTES, MIB)).isEmpty();

        held.getFirst().close();

        assertThat(later).isCompleted();
        assertThat(earlier).isNotDone();
        later.join().resize(MIB);
        assertThat(earlier).isCompleted();
    }

    @Test
    void aWaitEndsAtItsDeadlineOrByCancellationAndHoldsNothing() {
        List<Reservation> held = fill(greedy, 10 * MIB);
        CompletableFuture<Reservation> cancelled = greedy.reserve(RESPONSE_BYTES, 20 * MIB, FOREVER_MS);
        CompletableFuture<Reservation> behind = greedy.reserve(RESPONSE_BYTES, 3 * MIB, FOREVER_MS);
        assertThat(behind).isNotDone();

        cancelled.cancel(false);

        behind.join().close();
        assertThatThrownBy(() -> greedy.reserve(RESPONSE_BYTES, 20 * MIB, 1).join())
                .hasCauseInstanceOf(TimeoutException.class);
        held.forEach(Reservation::close);
        assertThat(budget.reserved(RESPONSE_BYTES)).isZero();
    }

    @Test
    void aLargeWaiterBlocksNeitherMediumAmountsNorWorkThatCannotWait() {
        Reservation held = greedy.tryReserve(RESPONSE_BYTES, 30 * MIB).orElseThrow();
        CompletableFuture<Reservation> large = other.reserve(RESPONSE_BYTES, 30 * MIB, FOREVER_MS);
        Account third = budget.account(3);

        third.tryReserve(RESPONSE_BYTES, MIB).orElseThrow().close();
        other.tryReserve(RESPONSE_BYTES, MIB).orElseThrow().close();
        assertThat(third.tryReserve(RESPONSE_BYTES, 5 * MIB)).isEmpty();
        third.tryReserveOutOfTurn(RESPONSE_BYTES, 5 * MIB).orElseThrow().close();
        assertThat(third.tryReserveOutOfTurn(RESPONSE_BYTES, 30 * MIB)).isEmpty();

        assertThat(large).isNotDone();
        held.close();
        assertThat(large).isCompleted();
    }

    @Test
    void anAmountAboveThePoolIsGrantedAlone() {
        Reservation first = greedy.tryReserve(RESPONSE_BYTES, 10 * MIB).orElseThrow();
        CompletableFuture<Reservation> huge = other.reserve(RESPONSE_BYTES, 100 * MIB, FOREVER_MS);
        assertThat(huge).isNotDone();

        first.close();

        assertThat(huge).isCompleted();
    }

    @Test
    void partsOfAReservationAreGivenBackOnce() {
        Reservation whole = greedy.tryReserve(RESPONSE_BYTES, 1_000).orElseThrow();
        Reservation part = whole.split(300);
        whole.release(100);
        assertThat(greedy.reserved(RESPONSE_BYTES)).isEqualTo(900);

        whole.close();
        whole.close();
        whole.resize(5);

        whole.absorb(greedy.tryReserve(RESPONSE_BYTES, 7).orElseThrow());
        part.absorb(part.split(100));

        assertThat(whole.tryGrow(1)).isFalse();
        assertThat(greedy.reserved(RESPONSE_BYTES)).isEqualTo(part.amount()).isEqualTo(300);
    }

    @Test
    void onlyStalledClientsAreEvictedForAWaiter() {
        List<Runnable> checks = new ArrayList<>();
        Budget quick = new Budget(SIZES, Duration.ZERO, checks::add);
        List<Reservation> held = fill(quick.account(1), 20 * MIB);
        AtomicBoolean isReaderEvicted = new AtomicBoolean();
        held.get(0).evictWhenStalled(() -> isReaderEvicted.set(true));
        held.get(0).keep();
        held.get(1).evictWhenStalled(held.get(1)::close);

        CompletableFuture<Reservation> waiter = quick.account(2).reserve(RESPONSE_BYTES, 30 * MIB, FOREVER_MS);
        checks.removeFirst().run();

        assertThat(waiter).isCompleted();
        assertThat(isReaderEvicted).isFalse();
        assertThat(quick.evicted(RESPONSE_BYTES)).isOne();
    }

    @Test
    void threadsThatWaitInTheOrderOfTheResourcesAllFinishWithinTheCapacity() throws Exception {
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (int seed = 0; seed < 8; seed++) {
                Random random = new Random(seed);
                Account account = budget.account(seed % 3);
                clients.add(threads.submit(() -> {
                    for (int i = 0; i < 500; i++) {
                        try (Reservation body = account.reserve(REQUEST_BYTES, 1L << random.nextInt(26), 60_000)
                                        .join();
                                Reservation response = account.reserve(RESPONSE_BYTES, 1L << random.nextInt(26), 60_000)
                                        .join()) {
                            assertThat(budget.reserved(RESPONSE_BYTES)).isBetween(response.amount(), 64 * MIB);
                            assertThat(budget.reserved(REQUEST_BYTES)).isBetween(body.amount(), 64 * MIB);
                        }
                    }
                }));
            }
        }

        for (Future<?> client : clients) {
            client.get();
        }
        assertThat(budget.reserved(RESPONSE_BYTES)).isZero();
        assertThat(budget.waiting(RESPONSE_BYTES)).isZero();
    }

    @Test
    void aDeletedKeyspaceLosesItsAccountsAndItsReservationsStillCount() {
        Account forwarded = budget.peers(1);
        Reservation open = greedy.tryReserve(RESPONSE_BYTES, MIB).orElseThrow();

        budget.forget(keyspace -> keyspace == 1);

        assertThat(budget.account(1)).isNotSameAs(greedy);
        assertThat(budget.peers(1)).isNotSameAs(forwarded);
        assertThat(budget.account(2)).isSameAs(other);
        assertThat(budget.reserved(RESPONSE_BYTES)).isEqualTo(MIB);
        open.close();
        assertThat(budget.reserved(RESPONSE_BYTES)).isZero();
    }
}
