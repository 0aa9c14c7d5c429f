package dev.ashlar.store.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.access.peer.Senders.Kind;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.disk.DataDirectory;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterMapTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterMap map = new ClusterMap();

    @TempDir
    Path directory;

    @Test
    void aNameHasTheAddressOfTheDiskThatRegisteredLast() throws IOException {
        try (DataDirectory disk = DataDirectory.open(directory)) {
            map.load(new MapFile(disk, JSON));

            heartbeat(List.of(store("lost", 1), store("new", 3), store("older", 2)), List.of());

            assertThat(map.advertisedAddress(Kind.STORE, "store-0")).isEqualTo("new:80");
            assertThat(map.advertisedAddress(Kind.STORE, "store-1")).isEmpty();
            assertThat(map.advertisedAddress(Kind.COORDINATOR, "store-0")).isEmpty();
        }
    }

    /** A store that starts without coordinators must still refuse those of a copy. */
    @Test
    void theAddressOfACoordinatorOutlastsItsOutageAndARestart() throws IOException {
        try (DataDirectory disk = DataDirectory.open(directory)) {
            map.load(new MapFile(disk, JSON));
            heartbeat(List.of(), List.of(new CoordinatorInfo("c-0", "first:80", false)));
            heartbeat(List.of(), List.of(new CoordinatorInfo("c-0", "moved:80", false)));
            heartbeat(List.of(), List.of(new CoordinatorInfo("c-0", "", false)));

            ClusterMap restarted = new ClusterMap();
            restarted.load(new MapFile(disk, JSON));

            assertThat(restarted.advertisedAddress(Kind.COORDINATOR, "c-0")).isEqualTo("moved:80");
        }
    }

    /** The store raises the format of its disk later, and must not refuse a new call for good meanwhile. */
    @Test
    void onlyACoordinatorCanSayThatTheClusterIsBelowAFormat() throws IOException {
        try (DataDirectory disk = DataDirectory.open(directory)) {
            map.load(new MapFile(disk, JSON));
            assertThat(map.isBelowFormat(5)).isFalse();

            heartbeat(List.of(), List.of());
            assertThat(map.isBelowFormat(5)).isTrue();

            map.update(new HeartbeatResponse(false, 0, List.of(), List.of(), List.of(), 5, 0));
            assertThat(map.isBelowFormat(5)).isFalse();
        }
    }

    private static StoreInfo store(String host, long incarnation) {
        return new StoreInfo(
                "store-0",
                "%016x".formatted(incarnation),
                "",
                "up",
                incarnation,
                host + ":80",
                host + ":90",
                "",
                0,
                0,
                0,
                0,
                List.of(),
                null,
                "",
                "",
                0,
                0);
    }

    private void heartbeat(List<StoreInfo> stores, List<CoordinatorInfo> coordinators) {
        map.update(
                new HeartbeatResponse(false, 0, List.of(), stores, List.of(), 4, 0, coordinators, null, null, null, 0));
        map.save();
    }
}
