package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** Comparison of the checksums that stores log when they verify their replicas. Every store must have every shard. */
final class Checksums {
    /** Stores verify their replicas often, and log the checksums. */
    static final Settings LOGGED = (name, environment) -> {
        if (name.startsWith("store-")) {
            environment.put("ASHLAR_VERIFY_EVERY_MS", "5000");
            environment.put("ASHLAR_VERIFY_BYTES_PER_SECOND", Integer.toString(256 << 20));
            environment.put("QUARKUS_LOG_CATEGORY__DEV_ASHLAR_STORE_REPLICA__LEVEL", "DEBUG");
        }
    };

    /** The character after the checksum shows that the line is complete. */
    private static final Pattern LINE =
            Pattern.compile("shard (\\d+) at index (\\d+), .* rows verified, checksum (\\w+)\\W");

    private record Position(int shard, long index) {}

    private Checksums() {}

    /** Waits until all stores have verified every shard at a further log entry, and compares those checksums. */
    static void checkNext(LocalCluster cluster) {
        Set<Position> earlier = new HashSet<>();
        cluster.stores().forEach(store -> earlier.addAll(logged(store).keySet()));
        Map<Integer, List<String>> byShard = new HashMap<>();
        cluster.await("a verification of every shard on all stores", () -> {
            List<Map<Position, String>> all =
                    cluster.stores().stream().map(Checksums::logged).toList();
            for (Position position : all.getFirst().keySet()) {
                if (!earlier.contains(position) && all.stream().allMatch(sums -> sums.containsKey(position))) {
                    byShard.putIfAbsent(
                            position.shard(),
                            all.stream().map(sums -> sums.get(position)).toList());
                }
            }
            return byShard.size() == cluster.size().shards();
        });
        byShard.forEach((shard, sums) ->
                assertThat(sums).as("checksums of shard %d", shard).containsOnly(sums.getFirst()));
    }

    private static Map<Position, String> logged(ServerProcess store) {
        try {
            Map<Position, String> sums = new HashMap<>();
            LINE.matcher(Files.readString(store.log(), StandardCharsets.ISO_8859_1))
                    .results()
                    .forEach(line -> sums.put(
                            new Position(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2))),
                            line.group(3)));
            return sums;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
