package dev.ashlar.store.api;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.StoreLoad;

import static org.assertj.core.api.Assertions.assertThat;

class RecentLoadTest {
    private static final long SECOND = 1_000_000_000;
    private static final long MS = 1_000_000;

    private final RecentLoad load = new RecentLoad();

    @Test
    void tellsTheRequestsOfTheLastSeconds() {
        assertThat(load.at(0)).isEqualTo(StoreLoad.UNKNOWN);
        for (int i = 0; i < 297; i++) {
            load.add(true, false, MS / 2);
        }
        for (int i = 0; i < 3; i++) {
            load.add(false, i == 0, 30 * MS);
        }
        assertThat(load.at(2 * SECOND)).isEqualTo(new StoreLoad(148.5, 1.5, 0.5, 1, 300, 1, 238));
        load.add(false, false, 30 * MS);
        assertThat(load.at(2 * SECOND).p99Ms()).isEqualTo(50);
        for (int second = 3; second < 13; second++) {
            load.at(second * SECOND);
        }
        assertThat(load.at(13 * SECOND))
                .as("after ten quiet seconds")
                .isEqualTo(new StoreLoad(0, 0, 0, 0, 301, 1, 268));
    }
}
