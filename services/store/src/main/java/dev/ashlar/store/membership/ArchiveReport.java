package dev.ashlar.store.membership;

import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.store.config.StoreConfig;

/** What the archiver has last told this store, for its heartbeats. Any thread. */
@Singleton
public class ArchiveReport {
    private volatile Optional<ArchiveStatus> status;

    @Inject
    ArchiveReport(StoreConfig config, MeterRegistry metrics) {
        status = config.logReserve() ? Optional.of(ArchiveStatus.EMPTY) : Optional.empty();
        Gauge.builder("ashlar_log_reserve_enabled", () -> status.isPresent() ? 1 : 0)
                .description("1 when this store keeps entries for an archiver")
                .register(metrics);
    }

    public void set(ArchiveStatus reported) {
        status = Optional.of(reported);
    }

    /** Empty when the store expects no archiver. */
    public Optional<ArchiveStatus> status() {
        return status;
    }
}
