package dev.ashlar.acceptance.history;

import java.util.Objects;

/**
 * A call and its outcome.
 *
 * @param client number of the calling client, for messages
 * @param invokeNanos time just before the request was sent, by {@link System#nanoTime} of the recording process
 * @param returnNanos time at which the outcome was known
 */
public record Operation(int client, String key, Call call, Outcome outcome, long invokeNanos, long returnNanos) {
    public Operation {
        Objects.requireNonNull(key);
        Objects.requireNonNull(call);
        Objects.requireNonNull(outcome);
        if (returnNanos < invokeNanos) {
            throw new IllegalArgumentException("an operation cannot return before it is invoked");
        }
    }

    /** The revision that this write is known to have created; 0 for everything else. */
    public long writtenRevision() {
        return switch (outcome) {
            case Outcome.Written written -> written.revision();
            case Outcome.Seen seen -> seen.revision();
            case Outcome.Deleted deleted -> deleted.revision();
            default -> 0;
        };
    }
}
