package dev.ashlar.store.kv;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;

class ResponseBudgetTest {
    private static final long BYTES_MAX = 900_000;
    private static final long RESPONSE_BYTES = 100;

    private final ResponseBudget budget = new ResponseBudget(BYTES_MAX);

    /** Stores responses until the keyspace is refused, and returns their bytes. */
    private long fill(int keyspace, long timeMs) {
        long bytes = 0;
        for (; bytes <= BYTES_MAX && budget.hasRoom(keyspace, timeMs); bytes += RESPONSE_BYTES) {
            budget.add(keyspace, RESPONSE_BYTES, timeMs);
        }
        return bytes;
    }

    @Test
    void theKeyspaceThatHoldsTheMostIsRefusedFirst() {
        assertThat(fill(1, 0)).isEqualTo(800_000);

        assertThat(fill(2, 0)).isEqualTo(88_900);
        assertThat(budget.hasRoom(3, 0)).isTrue();
    }

    @Test
    void aQuietKeyspaceContinuesWhenCommandsInFlightHaveOverdrawnTheBudget() {
        budget.add(1, 2 * BYTES_MAX, 0);

        assertThat(fill(2, 0)).isEqualTo(900);
    }

    @Test
    void aResponseCountsForAsLongAsItIsYoung() {
        budget.add(1, 400_000, 0);
        fill(1, 30_000);

        assertThat(fill(1, Limits.IDEMPOTENCY_YOUNG_MS)).isZero();
        assertThat(fill(1, Limits.IDEMPOTENCY_YOUNG_MS + 1_000)).isEqualTo(400_000);
    }
}
