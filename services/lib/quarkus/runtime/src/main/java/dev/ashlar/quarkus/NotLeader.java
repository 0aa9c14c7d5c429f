package dev.ashlar.quarkus;

import jakarta.inject.Singleton;

import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;

import dev.ashlar.client.Election;

/**
 * A predicate that skips a scheduled job unless this process leads the election {@code quarkus.ashlar.election.name}.
 *
 * <pre>
 * &#64;Scheduled(every = "1m", skipExecutionIf = NotLeader.class)
 * void report() {
 *     HeldLock term = election.leadership().orElseThrow();
 *     ashlar.put("{report}last", compute(), WriteOptions.NONE.holding(term));
 * }
 * </pre>
 *
 * <p>A job takes its term first, so that the cluster refuses its writes if another process has led in the meantime.
 *
 * @since 0.7.0
 */
@Singleton
public final class NotLeader implements Scheduled.SkipPredicate {
    private final Election election;

    NotLeader(Election election) {
        this.election = election;
    }

    @Override
    public boolean test(ScheduledExecution execution) {
        return !election.isLeader();
    }
}
