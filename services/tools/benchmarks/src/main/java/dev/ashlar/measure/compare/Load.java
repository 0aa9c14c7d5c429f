package dev.ashlar.measure.compare;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.bench.load.Workload;

/**
 * A row of the comparison: a workload and its number of clients.
 *
 * @param clients requests in flight; for the workload {@code watch}, the watchers
 */
record Load(String workload, int clients) {
    /** The workloads of the Go program in {@code src/main/go}. */
    private static final List<String> OF_GO = List.of(
            "put", "update", "list", "objects", "get", "connect", "watch", "http-put", "http-get", "proxied-get");

    private static final List<String> WORKLOADS = Stream.concat(
                    OF_GO.stream(), Stream.of("mixed", "txn", "lock", "load", "http-mixed", "http-txn", "http-lock"))
            .toList();

    /** Parses {@code WORKLOAD:CLIENTS}, or a workload alone, which runs with each of {@code clients}. */
    static List<Load> parse(String text, List<Integer> clients) {
        String[] parts = text.toLowerCase(Locale.ROOT).split(":", 2);
        if (!WORKLOADS.contains(parts[0]) || (parts.length == 2 && !parts[1].matches("[1-9]\\d{0,3}"))) {
            throw new IllegalArgumentException("'" + text + "' is not WORKLOAD or WORKLOAD:CLIENTS with 1 to 9999"
                    + " clients. The workloads are: " + String.join(", ", WORKLOADS));
        }
        return (parts.length == 2 ? List.of(Integer.valueOf(parts[1])) : clients)
                .stream().map(number -> new Load(parts[0], number)).toList();
    }

    /** Whether the requests go to {@code /v1/kv}. */
    boolean usesHttpApi() {
        return workload.contains("-");
    }

    /** The load that etcd gets for this row. It has no such HTTP API, so it gets the same operation by gRPC. */
    Load forEtcd() {
        return new Load(workload.substring(workload.indexOf('-') + 1), clients);
    }

    boolean isOfGoProgram() {
        return OF_GO.contains(workload);
    }

    /** The same operation in the {@link JavaLoadGenerator}, if it has one. */
    Optional<Workload> javaWorkload() {
        return Arrays.stream(Workload.values())
                .filter(each -> each.word().equals(forEtcd().workload()))
                .findFirst();
    }

    String label() {
        return workload + ", " + clients;
    }
}
