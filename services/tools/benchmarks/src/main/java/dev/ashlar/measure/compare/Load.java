package dev.ashlar.measure.compare;

import java.util.List;

/**
 * A row of the comparison: a workload of the Go program in {@code src/main/go}, and its number of clients.
 *
 * @param clients requests in flight; for the workload {@code watch}, the watchers
 */
record Load(String workload, int clients) {
    private static final List<String> WORKLOADS =
            List.of("put", "update", "list", "get", "watch", "http-put", "http-get", "proxied-get");

    /** Parses {@code WORKLOAD:CLIENTS}, or a workload alone, which runs with each of {@code clients}. */
    static List<Load> parse(String text, List<Integer> clients) {
        String[] parts = text.split(":", 2);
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

    String label() {
        return workload + ", " + clients;
    }
}
