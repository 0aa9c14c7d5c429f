package dev.ashlar.store.lifecycle;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class IdleMemoryTest {
    private static final long LIVE_MIB = 10;

    private long usedMib = 30;
    private long collections;
    private int releases;
    private final IdleMemory memory = new IdleMemory(() -> new IdleMemory.Heap(usedMib << 20, collections), () -> {
        usedMib = LIVE_MIB;
        collections++;
        releases++;
    });

    @Test
    void anIdleStoreReleasesAgainOnlyWhenItsHeapHasGrown() {
        check(30, 0);
        idleForAMinute();
        check(LIVE_MIB + 3, 0);
        check(LIVE_MIB + 6, 0);
        assertThat(releases).isOne();

        check(LIVE_MIB + 9, 0);
        assertThat(releases).isEqualTo(2);
    }

    @Test
    void aBusyStoreKeepsItsMemory() {
        check(40, 0);
        check(40, 3);
        check(20, 1);

        assertThat(releases).isZero();
    }

    @Test
    void theEndOfALoadReleasesAnEmptyYoungGeneration() {
        check(30, 0);
        idleForAMinute();
        check(LIVE_MIB, 20);

        check(LIVE_MIB, 0);

        assertThat(releases).isEqualTo(2);
    }

    @Test
    void aLargeHeapIsNotCollected() {
        check(500, 1);

        check(500, 0);

        assertThat(releases).isZero();
    }

    @Test
    void releasesAreAMinuteApart() {
        check(30, 0);
        usedMib = 30;

        idleForAMinute();
        assertThat(releases).isOne();

        check(30, 0);
        assertThat(releases).isEqualTo(2);
    }

    private void idleForAMinute() {
        for (int i = 0; i < IdleMemory.CHECKS_BETWEEN_RELEASES; i++) {
            memory.check();
        }
    }

    private void check(long nowMib, int newCollections) {
        usedMib = nowMib;
        collections += newCollections;
        memory.check();
    }
}
