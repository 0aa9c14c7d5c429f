package dev.ashlar.store.http;

import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.StoreInfo;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterResourceTest {
    @Test
    void aStoreTellsOfTheTroublesOfOthers() {
        List<StoreInfo> stores = List.of(
                store("store-0", "up", "disk_slow"),
                store("store-1", "up", "disk_full"),
                store("store-2", "down"),
                store("store-3", "lost"),
                store("store-4", "draining"));

        assertThat(ClusterResource.elsewhere("store-0", stores))
                .containsExactly("store-1: disk_full", "store-2 is down", "store-3 lost its disk 00aa");
    }

    private static StoreInfo store(String name, String state, String... alarms) {
        return new StoreInfo(
                name, "00aa", "", state, 1, "", "", "", 0, 0, 0, 0, Arrays.asList(alarms), null, "", "", 0, 0);
    }
}
