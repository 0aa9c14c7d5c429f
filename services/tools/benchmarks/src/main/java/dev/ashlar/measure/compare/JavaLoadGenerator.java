package dev.ashlar.measure.compare;

import java.time.Duration;

import dev.ashlar.bench.http.AshlarHttp;
import dev.ashlar.bench.http.EtcdJson;
import dev.ashlar.bench.load.LoadGenerator;
import dev.ashlar.bench.load.LoadResult;
import dev.ashlar.bench.load.LoadSpec;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.bench.load.Target;
import dev.ashlar.bench.load.Workload;

/** The load generator of {@code ashlar bench}, for batched puts and etcd's JSON gateway. It uses the keys of the Go one. */
final class JavaLoadGenerator {
    private static final int KEY_BYTES = 24;
    /** Batches in flight to one store, as in the Java client. */
    private static final int BATCHES_IN_FLIGHT = 4;

    private final LoadGenerator generator;

    JavaLoadGenerator(int keys, int valueBytes) {
        generator = new LoadGenerator(Payload.of("bench/", keys, KEY_BYTES, valueBytes, 42));
    }

    Result run(Contestant target, Load load, int warmUpSeconds, int seconds) throws InterruptedException {
        LoadSpec spec = LoadSpec.of(
                load.forEtcd().workload().equals("put") ? Workload.PUT : Workload.GET,
                load.clients(),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds));
        try (Target client = target.isEtcd()
                ? new EtcdJson(target.etcdApi())
                : new AshlarHttp(target.name(), target.httpApi(), true, "", BATCHES_IN_FLIGHT)) {
            LoadResult result = generator.run(client, spec, target.cluster().pids());
            target.cluster().requireAlive();
            return new Result(
                    1,
                    result.seconds(),
                    result.operations(),
                    result.errors(),
                    result.counts().all().getValueAtPercentile(99),
                    result.servers().cpuSeconds());
        }
    }
}
