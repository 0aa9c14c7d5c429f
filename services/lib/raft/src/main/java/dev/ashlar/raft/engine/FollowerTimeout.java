package dev.ashlar.raft.engine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Adaptive timeout after which a leader considers a follower dead, from the recent response times of all peers.
 *
 * <p>On an overloaded machine a healthy follower may need seconds to respond. With a fixed timeout, leaders would step
 * down one after the other. While peers respond quickly the usual timeout applies. All groups of a process share the
 * response times, since a peer that is slow for one group is slow for all.
 *
 * <p>Engine thread only.
 */
final class FollowerTimeout {
    private static final Duration MEMORY = Duration.ofSeconds(5);

    /** Upper bound of the timeout, as a multiple of the usual one. */
    private static final int STRETCH_MAX = 3;

    private final LongSupplier clock;
    private final RecentMaximum answers;

    /** @param clock the {@link Engine#awakeClock} */
    FollowerTimeout(LongSupplier clock) {
        this.clock = clock;
        this.answers = new RecentMaximum(MEMORY, clock.getAsLong());
    }

    /** Records the response time of a peer. */
    void recordResponseTime(long nanos) {
        answers.add(nanos, clock.getAsLong());
    }

    /** The timeout to use instead of {@code usualNanos}. */
    long adaptedNanos(long usualNanos) {
        return Math.clamp(2 * answers.at(clock.getAsLong()), usualNanos, STRETCH_MAX * usualNanos);
    }
}
