package dev.ashlar.common.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static dev.ashlar.common.memory.Resource.REQUEST_BYTES;
import static dev.ashlar.common.memory.Resource.RESPONSE_BYTES;
import static dev.ashlar.common.memory.Resource.SESSION_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

/** The connections of a store with the heap of the manifests. */
class ConnectionHeapTest {
    private static final long HEAP_BYTES = 307 << 20;
    private static final int TLS_CLIENT_WITH_A_WATCH = 21 << 10;
    private static final List<Resource> POOLS = List.of(SESSION_BYTES, REQUEST_BYTES, RESPONSE_BYTES);

    private final Budget budget = new Budget(Budget.Sizes.ofHeap(HEAP_BYTES));
    private final ConnectionHeap heap = budget.connections();
    private final Account account = budget.defaultAccount();

    @Test
    void fiveThousandClientsFitWhileThePoolsAreFull() {
        POOLS.forEach(pool -> account.empty(pool).resize(budget.capacity(pool)));

        assertThat(connectUntilRefused()).hasSizeBetween(5_000, 5_500);
        assertThat(heap.refused()).isOne();
    }

    @Test
    void connectionsBorrowFromIdlePoolsWhichThenGrantLess() {
        assertThat(connectUntilRefused()).hasSizeGreaterThan(9_500);

        assertThat(account.hasRoom(RESPONSE_BYTES, 24 << 20))
                .as("the largest response of a write")
                .isTrue();
        long granted = 0;
        for (Resource pool : POOLS) {
            while (account.tryReserve(pool, Budget.SMALL_BYTES).isPresent()) {
                granted += Budget.SMALL_BYTES;
            }
        }
        assertThat(heap.usedBytes() + granted).isLessThan(HEAP_BYTES * 85 / 100);
    }

    @Test
    void closedConnectionsRepayTheLoan() {
        List<ConnectionHeap.Charge> all = connectUntilRefused();
        CompletableFuture<Reservation> large =
                account.reserve(RESPONSE_BYTES, budget.capacity(RESPONSE_BYTES), 600_000);
        assertThat(large).isNotDone();

        all.forEach(ConnectionHeap.Charge::close);
        all.getFirst().add(-1_000);

        assertThat(large).isCompleted();
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void aLargeConnectionLeavesRoomForTheRequestsOfSmallOnes() {
        List<ConnectionHeap.Charge> all = connectUntilRefused();
        int streams = 0;

        while (all.getFirst().tryAdd(3_000)) {
            streams++;
        }

        assertThat(streams).isGreaterThan(1_000);
        assertThat(all.subList(1, 1_000)).allMatch(small -> small.tryAdd(3_000));
    }

    private List<ConnectionHeap.Charge> connectUntilRefused() {
        List<ConnectionHeap.Charge> all = new ArrayList<>();
        for (var next = heap.newCharge(); next.tryAdmit(TLS_CLIENT_WITH_A_WATCH); next = heap.newCharge()) {
            all.add(next);
        }
        return all;
    }
}
