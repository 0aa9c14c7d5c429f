package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.Times;

/** Logs and counts the gaps between the cuts of the {@link Poller}, each with its reason. Not thread-safe. */
final class GapLog {
    private final ArchiverState state;
    private final Notes notes;
    private long coveredUntilMs = Long.MAX_VALUE;
    private Optional<String> firstFailure = Optional.empty();

    GapLog(ArchiverState state, Notes notes) {
        this.state = state;
        this.notes = notes;
    }

    void failed(IOException failure) {
        firstFailure = firstFailure.or(() -> Optional.ofNullable(failure.getMessage()));
    }

    void polled(Cut cut) {
        if (cut.answeredMs() > coveredUntilMs) {
            state.addGap(cut.answeredMs() - coveredUntilMs);
            notes.say("gap from " + Times.text(coveredUntilMs) + " to " + Times.text(cut.answeredMs()) + ": "
                    + firstFailure.orElse("the stores or the archiver were slow; the last poll took "
                            + (cut.answeredMs() - cut.askedMs()) + " ms"));
        }
        coveredUntilMs = cut.untilMs();
        firstFailure = Optional.empty();
    }
}
