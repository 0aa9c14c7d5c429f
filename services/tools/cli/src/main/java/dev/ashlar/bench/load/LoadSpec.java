package dev.ashlar.bench.load;

import java.time.Duration;

/**
 * The parameters of one benchmark run. {@link Workload#LOAD} ignores {@code warmUp} and {@code counted}: it is measured
 * from its first write to its last.
 *
 * @param clients operations in flight at any time, 1..{@value #CLIENTS_MAX}
 * @param warmUp time before the measurement; responses that arrive in it are not counted
 * @param counted duration of the measurement
 * @param threads selector threads, 1..16; clients are distributed evenly
 * @param timeout time after which an operation without a response fails and its connection is closed
 * @param seed random seed for choosing keys and values; use the same for all targets that are compared
 */
public record LoadSpec(
        Workload workload, int clients, Duration warmUp, Duration counted, int threads, Duration timeout, long seed) {
    /** Maximum number of clients in one run. Each may need one socket per server. */
    public static final int CLIENTS_MAX = 16_384;

    public LoadSpec {
        if (clients < 1 || clients > CLIENTS_MAX) {
            throw new IllegalArgumentException("clients must be 1 to " + CLIENTS_MAX + ", not " + clients);
        }
        if (threads < 1 || threads > 16) {
            throw new IllegalArgumentException("threads must be 1 to 16, not " + threads);
        }
        if (counted.isNegative() || counted.isZero() || warmUp.isNegative()) {
            throw new IllegalArgumentException("counted seconds must be positive, warm-up not negative");
        }
    }

    /** Returns the parameters of a benchmark run with one thread, an operation timeout of 10 s and a fixed seed. */
    public static LoadSpec of(Workload workload, int clients, Duration warmUp, Duration counted) {
        return new LoadSpec(workload, clients, warmUp, counted, 1, Duration.ofSeconds(10), 42);
    }
}
