package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.Retention;
import dev.ashlar.backup.archive.Times;

/** Uploads a base whenever the current chain needs one, and deletes expired objects once an hour. */
final class Maintenance implements Worker.Job {
    private static final long CHECK_MS = 200;
    private static final long RETRY_MS_MAX = 60_000;

    /** By then the archiver that this one replaces has uploaded its last object. */
    private static final long FIRST_TIDY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long TIDY_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Source source;
    private final Archive archive;
    private final ArchiverState state;
    private final ArchiverSettings settings;
    private final Notes notes;
    private Optional<Draft> draft = Optional.empty();
    private long tidyDueNanos = System.nanoTime() + FIRST_TIDY_NANOS;
    private long retryMs = CHECK_MS;

    /** A base in progress. A failure repeats only the checkpoint that was in flight. */
    private record Draft(ObjectName.Log from, String id, int shards, long startNanos, List<Archive.Digest> done) {}

    Maintenance(Source source, Archive archive, ArchiverState state, ArchiverSettings settings, Notes notes) {
        this.source = source;
        this.archive = archive;
        this.state = state;
        this.settings = settings;
        this.notes = notes;
    }

    @Override
    public long step() {
        Optional<ObjectName.Log> last = state.lastUpload();
        if (last.isEmpty()) {
            return CHECK_MS;
        }
        try {
            long pauseMs = work(last.get());
            retryMs = CHECK_MS;
            return pauseMs;
        } catch (IOException failed) {
            notes.failed(failed);
            retryMs = Math.min(RETRY_MS_MAX, 2 * retryMs);
            return retryMs;
        }
    }

    private long work(ObjectName.Log last) throws IOException {
        if (System.nanoTime() - tidyDueNanos >= 0) {
            tidyDueNanos = System.nanoTime() + TIDY_NANOS;
            tidy();
        }
        draft = draft.filter(begun -> begun.from().chain().equals(last.chain())
                && last.fromMs() - begun.from().fromMs() < Retention.LAG_MS);
        if (draft.isEmpty() && needsBase(last)) {
            draft = Optional.of(new Draft(
                    last, ObjectName.newId(), source.discover().shards(), System.nanoTime(), new ArrayList<>()));
        }
        return draft.isPresent() ? advance(draft.get()) : CHECK_MS;
    }

    private boolean needsBase(ObjectName.Log last) {
        return state.currentBase()
                .filter(base ->
                        last.fromMs() - base.fromMs() < settings.baseEvery().toMillis()
                                && base.keepMs() == settings.keep().toMillis())
                .isEmpty();
    }

    /** Uploads the next checkpoint, or the manifest. Returns the pause before the next step. */
    private long advance(Draft base) throws IOException {
        Chain chain = base.from().chain();
        int shard = base.done().size();
        if (shard < base.shards()) {
            ObjectName.Checkpoint name =
                    new ObjectName.Checkpoint(chain, base.from().fromMs(), base.id(), shard);
            try (InputStream checkpoint = source.checkpoint(chain.clusterId(), shard)) {
                base.done().add(archive.write(name, checkpoint));
            }
            state.uploaded(name, base.done().getLast().bytes());
            notes.say(String.format(
                    Locale.ROOT,
                    "base: checkpoint %d of %d, %.1f MB",
                    shard + 1,
                    base.shards(),
                    base.done().getLast().bytes() / 1e6));
            return 0;
        }
        long usableMs = System.currentTimeMillis() + 1 + Cut.PRECISION_MS;
        ObjectName.Base name = new ObjectName.Base(
                chain,
                base.from().fromMs(),
                base.id(),
                usableMs,
                base.shards(),
                settings.keep().toMillis());
        archive.write(name, base.done());
        state.uploaded(name, 0);
        draft = Optional.empty();
        notes.succeeded();
        notes.say("base: complete, for targets from " + Times.text(usableMs));
        // A rest, so that an archiver that keeps falling behind does not read the stores all the time.
        return Math.min(RETRY_MS_MAX, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - base.startNanos()));
    }

    private void tidy() throws IOException {
        long deleted = archive.delete(new Retention(state.list(archive)));
        if (deleted > 0) {
            notes.say(deleted + " expired objects deleted");
        }
    }
}
