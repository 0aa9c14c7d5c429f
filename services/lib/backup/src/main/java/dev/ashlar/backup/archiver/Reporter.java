package dev.ashlar.backup.archiver;

import java.time.Duration;

import dev.ashlar.backup.archive.Cut;
import dev.ashlar.common.cluster.ArchiveWarning;

/** Reports the state of the archive to the stores, and compares the archiver's clock with theirs. */
record Reporter(StoreClient stores, ArchiverState state, Notes notes) implements Worker.Job {
    private static final long INTERVAL_MS = 2_000;

    @Override
    public long step() {
        state.lastUpload()
                .map(log -> log.chain().clusterId())
                .flatMap(id -> stores.report(id, state.status(id)))
                .ifPresent(this::checkClock);
        return INTERVAL_MS;
    }

    private void checkClock(Duration ahead) {
        boolean isSkewed = ahead.abs().toMillis() > Cut.PRECISION_MS;
        if (state.set(ArchiveWarning.CLOCK_SKEW, isSkewed)) {
            notes.say(
                    isSkewed
                            ? "the clock is " + ahead.abs().toSeconds() + " s "
                                    + (ahead.isNegative() ? "behind" : "ahead of")
                                    + " the stores', and so are the times of the archive from now on. Synchronize the clocks"
                            : "the clock agrees with the stores' again");
        }
    }
}
