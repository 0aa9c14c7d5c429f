package dev.ashlar.store.replica;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;

/** Histogram of the syncs of this store's log. Its buckets are etcd's, so that etcd's port can show it as it is. */
@Singleton
public class SyncLatency {
    private static final int BUCKETS = 14;

    private final Timer timer;

    @Inject
    public SyncLatency(MeterRegistry registry) {
        this.timer = Timer.builder("ashlar_log_sync")
                .description("Duration of an fdatasync of the Raft log")
                .serviceLevelObjectives(IntStream.range(0, BUCKETS)
                        .mapToObj(power -> Duration.ofMillis(1L << power))
                        .toArray(Duration[]::new))
                .register(registry);
    }

    public void record(long nanos) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    public HistogramSnapshot snapshot() {
        return timer.takeSnapshot();
    }
}
