package dev.ashlar.common.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

import static org.assertj.core.api.Assertions.assertThat;

class ConcurrencyLimitTest {
    private static final long MS = 1_000_000;

    private final Account account = new Budget(new Budget.Sizes(1 << 20, 1 << 20, 1 << 20, 100)).defaultAccount();
    private boolean isDelayedByOthers;
    private final ConcurrencyLimit limit = new ConcurrencyLimit(4, 100, 50 * MS, account, () -> isDelayedByOthers);
    private long now;

    @Test
    void refusesBeyondTheLimitAndLetsPeersGoToTwice() {
        for (int i = 0; i < 100; i++) {
            assertThat(limit.tryBegin(false)).isTrue();
        }
        assertThat(limit.tryBegin(false)).isFalse();
        for (int i = 0; i < 100; i++) {
            assertThat(limit.tryBegin(true)).isTrue();
        }
        assertThat(limit.tryBegin(true)).isFalse();
        assertThat(limit.inFlight()).isEqualTo(200);
        limit.ended(MS, ++now);
        assertThat(limit.tryBegin(true)).isTrue();
    }

    @Test
    void goesDownWhenRequestsTakeLongAndUpAgainWhenItIsReached() {
        serve(40, 200 * MS);
        assertThat(limit.limit()).isEqualTo(4);
        serve(200, 10 * MS);
        assertThat(limit.limit()).isEqualTo(100);
    }

    @Test
    void staysWhenItIsNotReached() {
        serve(1, 200 * MS);
        int down = limit.limit();
        for (int i = 0; i < 1_000; i++) {
            assertThat(limit.tryBegin(false)).isTrue();
            now += 10 * MS;
            limit.ended(10 * MS, now);
        }
        assertThat(limit.limit()).isEqualTo(down).isLessThan(100);
    }

    /** Windows in which the limit is reached. */
    private void serve(int windows, long tookNanos) {
        for (int window = 0; window < windows; window++) {
            for (int done = 0; done < 60; ) {
                int begun = 0;
                while (limit.tryBegin(false)) {
                    begun++;
                }
                for (int i = 0; i < begun; i++) {
                    now += 10 * MS;
                    limit.ended(tookNanos, now);
                    done++;
                }
            }
        }
    }

    @Test
    void theRequestsOfBothPortsShareOneMaximum() {
        Reservation ofEtcd = account.tryReserve(Resource.REQUESTS, 99).orElseThrow();

        assertThat(limit.tryBegin(false)).isTrue();
        assertThat(limit.tryBegin(false)).isFalse();
        assertThat(ofEtcd.tryGrow(1)).isFalse();
        limit.ended(MS, MS);
        assertThat(ofEtcd.tryGrow(1)).isTrue();
    }

    @Test
    void noRequestBeginsWhileUnsentResponsesFillTheAccount() {
        Reservation unsent = account.empty(Resource.RESPONSE_BYTES);
        unsent.resize(1 << 20);

        assertThat(limit.tryBegin(false)).isFalse();
        unsent.close();
        assertThat(limit.tryBegin(false)).isTrue();
    }

    @Test
    void staysWhileAnotherKeyspaceCausesTheDelay() {
        isDelayedByOthers = true;

        serve(40, 200 * MS);

        assertThat(limit.limit()).isEqualTo(100);
    }

    @Test
    void etcdRequestsQueueInOrderAndDoNotStarveHttp() {
        List<String> admitted = new ArrayList<>();
        for (int i = 0; i < ConcurrencyLimit.UNQUEUED_MIN; i++) {
            assertThat(limit.tryEnter()).isTrue();
        }
        limit.enqueue(() -> admitted.add("first"));
        limit.enqueue(() -> admitted.add("second"));
        assertThat(admitted).isEmpty();

        limit.left(MS, MS);

        assertThat(admitted).containsExactly("first");
        assertThat(limit.tryEnter()).isFalse();
        assertThat(IntStream.range(0, 100).filter(_ -> limit.tryBegin(false))).hasSize(50);
    }
}
