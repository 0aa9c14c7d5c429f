package dev.ashlar.client;

import java.time.Duration;
import java.util.Optional;

/** The consistency of a read. */
public sealed interface Consistency {
    /** The read sees every write that was acknowledged before it began. */
    Consistency LINEARIZABLE = new Linearizable();

    /** Returns the consistency of a read from any replica, which may be out of date, but needs no quorum. */
    static Consistency stale() {
        return new Stale(Optional.empty());
    }

    /** Like {@link #stale()}, but a replica that may be further behind refuses the read with the code {@code stale}. */
    static Consistency stale(Duration staleness) {
        return new Stale(Optional.of(staleness));
    }

    /** The type of {@link #LINEARIZABLE}. */
    record Linearizable() implements Consistency {}

    /** A stale read, with an optional bound. */
    record Stale(Optional<Duration> max) implements Consistency {}
}
