package dev.ashlar.measure.compare;

import java.time.Duration;
import java.util.List;

import dev.ashlar.bench.LoadOptions;
import dev.ashlar.bench.grpc.EtcdGrpc;
import dev.ashlar.bench.http.AshlarHttp;
import dev.ashlar.bench.http.EtcdJson;
import dev.ashlar.bench.load.KeyChoice;
import dev.ashlar.bench.load.LoadGenerator;
import dev.ashlar.bench.load.LoadResult;
import dev.ashlar.bench.load.LoadSpec;
import dev.ashlar.bench.load.Observer;
import dev.ashlar.bench.load.Target;
import dev.ashlar.bench.load.Workload;
import dev.ashlar.measure.process.Result;

/** The load generator of {@code ashlar bench}, for the loads that the Go program lacks. Both use the same keys. */
record JavaLoadGenerator(LoadOptions options) {
    /** Batches in flight to one store, as in the Java client. */
    private static final int BATCHES_IN_FLIGHT = 4;

    private static final int FILL_CLIENTS = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Whether the Go program lacks the workload, the target's client or the distribution of keys. */
    boolean isNeeded(TargetName target, Load load) {
        return target.needsJavaClient(load)
                || (load.javaWorkload().isPresent() && options.keyChoice() instanceof KeyChoice.Zipf);
    }

    /** Writes every key that the load reads, by the API that it uses. */
    void fill(Contestant target, Load load) throws InterruptedException {
        try (Target client = client(target, load)) {
            generator(load).fill(client, FILL_CLIENTS, List.of());
        }
    }

    Result run(Contestant target, Load load, int warmUpSeconds, int seconds) throws InterruptedException {
        LoadSpec spec = new LoadSpec(
                load.javaWorkload().orElseThrow(),
                load.clients(),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds),
                options.threads(),
                TIMEOUT,
                42);
        try (Target client = client(target, load)) {
            LoadResult result =
                    generator(load).run(client, spec, target.cluster().pids());
            target.cluster().requireAlive();
            return new Result(
                    1,
                    result.seconds(),
                    result.operations(),
                    result.errors(),
                    result.counts().all().getValueAtPercentile(99),
                    result.servers().cpuSeconds(),
                    Double.NaN);
        }
    }

    private LoadGenerator generator(Load load) {
        List<Workload> workload = load.javaWorkload().stream().toList();
        return new LoadGenerator(options.payload(workload), options.keyChoice(), Observer.NONE);
    }

    private static Target client(Contestant target, Load load) {
        if (target.target().usesOwnClient(load)) {
            return target.isEtcd()
                    ? new EtcdJson(target.etcdApi())
                    : new AshlarHttp(target.name(), target.httpApi(), true, "", BATCHES_IN_FLIGHT);
        }
        return load.usesHttpApi() && !target.isEtcd()
                ? new AshlarHttp(target.name(), target.httpApi(), false, "")
                : new EtcdGrpc(target.name(), target.etcdApi());
    }
}
