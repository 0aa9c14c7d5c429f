package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.Retention;
import dev.ashlar.backup.archive.Times;
import dev.ashlar.common.cluster.ArchiveWarning;

/** Uploads a base whenever the current chain needs one, and deletes expired objects once an hour. */
final class Maintenance implements Worker.Job {
    private static final long CHECK_MS = 200;
    private static final long RETRY_MS_MAX = 60_000;

    /** By then the archiver that this one replaces has uploaded its last object. */
    private static final long FIRST_TIDY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long TIDY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long TIDY_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long BASE_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Source source;
    private final Archive archive;
    private final ArchiverState state;
    private final ArchiverSettings settings;
    private final Notes notes;
    private final LongSupplier nanos;
    private Optional<Draft> draft = Optional.empty();
    private long tidyDueNanos;
    private long checkDueNanos;
    private Optional<LogVolume> volume = Optional.empty();
    private long retryMs = CHECK_MS;

    /** The log after a base has {@code offset} bytes more than this process has uploaded in all. */
    private record LogVolume(ObjectName.Base base, long offset) {}

    /** A base in progress. A failure repeats only the checkpoint that was in flight. */
    private record Draft(ObjectName.Log from, String id, int shards, long startNanos, List<Archive.Digest> done) {}

    Maintenance(
            Source source,
            Archive archive,
            ArchiverState state,
            ArchiverSettings settings,
            Notes notes,
            LongSupplier nanos) {
        this.source = source;
        this.archive = archive;
        this.state = state;
        this.settings = settings;
        this.notes = notes;
        this.nanos = nanos;
        this.tidyDueNanos = nanos.getAsLong() + FIRST_TIDY_NANOS;
        this.checkDueNanos = nanos.getAsLong() + BASE_CHECK_NANOS;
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
        if (nanos.getAsLong() - tidyDueNanos >= 0) {
            tidy();
        }
        try {
            if (nanos.getAsLong() - checkDueNanos >= 0) {
                checkDueNanos = nanos.getAsLong() + BASE_CHECK_NANOS;
                checkBase();
            }
            draft = draft.filter(begun -> begun.from().chain().equals(last.chain())
                    && last.fromMs() - begun.from().fromMs() < Retention.LAG_MS);
            if (draft.isEmpty() && !needsBase(last)) {
                state.set(ArchiveWarning.BASE_FAILING, false);
                return CHECK_MS;
            }
            if (draft.isEmpty()) {
                draft = Optional.of(new Draft(
                        last, ObjectName.newId(), source.discover().shards(), nanos.getAsLong(), new ArrayList<>()));
            }
            return advance(draft.get());
        } catch (IOException failed) {
            state.set(ArchiveWarning.BASE_FAILING, true);
            throw new IOException("no new base: " + failed.getMessage(), failed);
        }
    }

    /** A person or a lifecycle rule may delete objects, and uploads of the log succeed all the same. */
    private void checkBase() throws IOException {
        Optional<ObjectName.Base> base = state.currentBase();
        if (base.isPresent() && !archive.has(base.get())) {
            notes.say("the base of " + Times.text(base.get().usableMs()) + " is missing in " + archive.address()
                    + ". Check who deletes objects there, such as a lifecycle rule");
            draft = Optional.empty();
            var unused = state.list(archive);
        }
    }

    private boolean needsBase(ObjectName.Log last) throws IOException {
        Optional<ObjectName.Base> base = state.currentBase();
        if (base.isEmpty()) {
            return state.hasLog(last.chain());
        }
        return last.fromMs() - base.get().fromMs() >= settings.baseEvery().toMillis()
                || base.get().keepMs() != settings.keep().toMillis()
                || logBytesAfter(base.get()) >= settings.baseAfterBytes();
    }

    /** Lists the log once for each base, so that the uploads before a restart count too. */
    private long logBytesAfter(ObjectName.Base base) throws IOException {
        if (volume.filter(known -> known.base().equals(base)).isEmpty()) {
            volume = Optional.of(new LogVolume(base, archive.logBytesAfter(base) - state.uploadedLogBytes()));
        }
        return volume.orElseThrow().offset() + state.uploadedLogBytes();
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
        state.set(ArchiveWarning.BASE_FAILING, false);
        notes.succeeded();
        notes.say("base: complete, for targets from " + Times.text(usableMs));
        // A rest, so that an archiver that keeps falling behind does not read the stores all the time.
        return Math.min(RETRY_MS_MAX, TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - base.startNanos()));
    }

    private void tidy() throws IOException {
        long deleted;
        try {
            deleted = archive.delete(new Retention(state.list(archive)));
        } catch (IOException failed) {
            tidyDueNanos = nanos.getAsLong() + TIDY_RETRY_NANOS;
            state.set(ArchiveWarning.EXPIRY_FAILING, true);
            throw new IOException(ArchiveWarning.EXPIRY_FAILING.text() + ": " + failed.getMessage(), failed);
        }
        tidyDueNanos = nanos.getAsLong() + TIDY_NANOS;
        state.set(ArchiveWarning.EXPIRY_FAILING, false);
        if (deleted > 0) {
            notes.say(deleted + " expired objects deleted");
        }
    }
}
