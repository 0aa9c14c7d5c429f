package dev.ashlar.bench;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.grpc.EtcdGrpc;
import dev.ashlar.bench.http.AshlarHttp;
import dev.ashlar.bench.http.EtcdJson;
import dev.ashlar.bench.load.LoadGenerator;
import dev.ashlar.bench.load.LoadResult;
import dev.ashlar.bench.load.LoadSpec;
import dev.ashlar.bench.load.Observer;
import dev.ashlar.bench.load.Target;
import dev.ashlar.bench.load.Workload;
import dev.ashlar.bench.report.ResultTable;

/** The options of {@code ashlar bench} and the code that runs it. The caller supplies the endpoints and the token. */
public final class LoadRun {
    /** The API through which the benchmark sends its load. */
    public enum Api {
        ASHLAR,
        ETCD_GRPC,
        ETCD_JSON
    }

    private static final int FILLING_CLIENTS = 32;
    private static final int HTTP_PORT = 80;

    @Option(
            names = "--api",
            paramLabel = "API",
            defaultValue = "ashlar",
            description = "API to use: ashlar, etcd_grpc, etcd_json (default ${DEFAULT-VALUE}).")
    Api api;

    @Option(
            names = "--any",
            description = "Send to every store in turn, which forwards writes, instead of to each shard's leader.")
    boolean any;

    @Option(
            names = "--gather",
            paramLabel = "N",
            defaultValue = "0",
            description = "Batch puts while N requests are in flight to their store, as in the Java client"
                    + " (default: each put is a request).")
    int gather;

    @Option(
            names = "--workload",
            paramLabel = "WORD",
            split = ",",
            defaultValue = "put,get,mixed",
            description =
                    "put, get, mixed (95 reads, 5 writes), load (each key once), txn (three keys of one tag exist, three"
                            + " puts), lock (acquire and release); several run in turn.")
    List<Workload> workloads;

    @Option(
            names = {"-c", "--clients"},
            paramLabel = "N",
            split = ",",
            defaultValue = "16",
            description = "Operations in flight; several run in turn (default ${DEFAULT-VALUE}).")
    List<Integer> clients;

    @Option(
            names = "--pids",
            paramLabel = "PID",
            split = ",",
            description = "Server processes on this machine whose CPU and memory are measured.")
    List<Long> pids = new ArrayList<>();

    @Option(names = "--no-fill", description = "Do not write every key once first.")
    boolean noFill;

    @Mixin
    LoadOptions load;

    /**
     * Runs each requested workload with each requested number of clients, in sequence.
     *
     * @param token the bearer token; may be empty
     * @return the results as a Markdown table
     */
    public String run(List<URI> endpoints, String token) throws InterruptedException {
        List<LoadResult> results = new ArrayList<>();
        try (Target target = target(endpoints, token)) {
            LoadGenerator generator = new LoadGenerator(load.payload(workloads), load.keyChoice(), Observer.NONE);
            if (!noFill) {
                results.add(generator.fill(target, FILLING_CLIENTS, pids));
            }
            for (Workload workload : workloads) {
                for (int n : clients) {
                    results.add(generator.run(target, spec(workload, n), pids));
                }
            }
        }
        return ResultTable.of(results);
    }

    private LoadSpec spec(Workload workload, int n) {
        return new LoadSpec(
                workload,
                n,
                Duration.ofSeconds(load.warmUpSeconds),
                Duration.ofSeconds(load.seconds),
                load.threads,
                Duration.ofSeconds(10),
                42);
    }

    private Target target(List<URI> endpoints, String token) {
        List<InetSocketAddress> addresses =
                endpoints.stream().map(LoadRun::address).toList();
        return switch (api) {
            case ASHLAR -> new AshlarHttp("ashlar", addresses, !any, token, gather);
            case ETCD_GRPC -> new EtcdGrpc("etcd-grpc", addresses);
            case ETCD_JSON -> new EtcdJson(addresses);
        };
    }

    private static InetSocketAddress address(URI uri) {
        if (!"http".equals(uri.getScheme()) || uri.getHost() == null) {
            throw new IllegalArgumentException("the load generator supports only http://host:port, not " + uri);
        }
        return new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? HTTP_PORT : uri.getPort());
    }
}
