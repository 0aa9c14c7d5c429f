package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveException;
import dev.ashlar.backup.archive.ArchiveTimeline;
import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.Position;
import dev.ashlar.backup.archive.Times;
import dev.ashlar.backup.s3.Bucket;

/**
 * Fetches the entries of each cut, and uploads them as log objects. It holds one object in memory. While an upload
 * fails it fetches nothing, and the log reserve of the stores is the buffer.
 *
 * <ol>
 *   <li>After a start it continues the newest object of the cluster.
 *   <li>When the stores have released the next entry, it begins a new chain, which needs a new base.
 *   <li>When the stores have other entries than the archive, or fewer, it begins a new timeline.
 * </ol>
 */
final class Shipper implements Worker.Job {
    private static final int BATCH_CUTS_MAX = 30;
    private static final long WAIT_MS = 200;
    private static final long RETRY_MS = 200;
    private static final long UPLOAD_RETRY_MS = 1_000;

    /** How long a replica that does not respond is awaited, when the others have released an entry. */
    private static final long RELEASED_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Source source;
    private final CutQueue cuts;
    private final Archive archive;
    private final ArchiverState state;
    private final long intervalNanos;
    private final Notes notes;
    private final LongSupplier nanos;

    private Optional<OpenLog> open = Optional.empty();

    /** The cuts whose entries are being fetched. With a backlog, one request for each shard serves many cuts. */
    private List<CutQueue.Polled> batch = List.of();

    /** Cuts whose entries have been fetched, and that are not in an object yet. */
    private final Deque<Cut> fetched = new ArrayDeque<>();

    /** The name of the open object, from the first attempt to upload it until one succeeds. */
    private Optional<ObjectName.Log> uploading = Optional.empty();

    /** The timeline of the chain that begins with the next cut, after the open one has ended. */
    private OptionalInt nextTimeline = OptionalInt.empty();

    private long uploadDueNanos;
    private OptionalLong deniedSinceNanos = OptionalLong.empty();
    private OptionalLong releasedSinceNanos = OptionalLong.empty();

    /** When the open chain was read from the archive. An older cut may be behind another archiver's object. */
    private long resumedMs;

    Shipper(
            Source source,
            CutQueue cuts,
            Archive archive,
            ArchiverState state,
            Duration interval,
            Notes notes,
            LongSupplier nanos) {
        this.source = source;
        this.cuts = cuts;
        this.archive = archive;
        this.state = state;
        this.intervalNanos = interval.toNanos();
        this.notes = notes;
        this.nanos = nanos;
    }

    @Override
    public long step() throws InterruptedException, Worker.FatalException {
        try {
            if (uploading.isPresent() || open.filter(OpenLog::isFull).isPresent()) {
                upload();
            } else if (!fetched.isEmpty()) {
                addFetched(open.orElseThrow());
            } else if (isUploadDue()) {
                upload();
            } else {
                batch = batch.isEmpty() ? cuts.peek(BATCH_CUTS_MAX, WAIT_MS) : batch;
                if (!batch.isEmpty()) {
                    advance(batch.getFirst());
                }
            }
            deniedSinceNanos = OptionalLong.empty();
            return 0;
        } catch (IOException failed) {
            if (isDeniedForLong(failed)) {
                throw new Worker.FatalException(failed.getMessage()
                        + ". The credentials must be valid, and allowed to list, read and write there");
            }
            // The queue may have dropped these cuts, if their cluster or history is gone.
            batch = List.of();
            notes.failed(failed);
            return open.isEmpty() || uploading.isPresent() ? UPLOAD_RETRY_MS : RETRY_MS;
        }
    }

    private boolean isDeniedForLong(IOException failure) {
        if (!Bucket.isDenied(failure)) {
            return false;
        }
        deniedSinceNanos = OptionalLong.of(deniedSinceNanos.orElseGet(nanos));
        return nanos.getAsLong() - deniedSinceNanos.getAsLong() > Poller.DENIED_NANOS_MAX;
    }

    /** Uploads what has been polled, before the process ends. Gives up at the first failure. */
    @Override
    public void finish() throws InterruptedException, Worker.FatalException {
        for (long pauseMs = 0;
                pauseMs == 0 && !(fetched.isEmpty() && cuts.peek(1, 0).isEmpty()); ) {
            pauseMs = step();
        }
        uploadDueNanos = nanos.getAsLong();
        if (uploading.isPresent() || isUploadDue()) {
            var unused = step();
        }
    }

    private boolean isUploadDue() {
        return open.filter(log -> log.isFull() || (log.hasCuts() && nanos.getAsLong() - uploadDueNanos >= 0))
                .isPresent();
    }

    private void upload() throws IOException {
        OpenLog log = open.orElseThrow();
        ObjectName.Log name = uploading.orElseGet(log::name);
        uploading = Optional.of(name);
        long startNanos = nanos.getAsLong();
        state.uploaded(name, archive.write(name, log.content()));
        uploading = Optional.empty();
        uploadDueNanos = startNanos + intervalNanos;
        log.next();
        notes.succeeded();
    }

    /** Takes one step towards the first cut of the batch. */
    private void advance(CutQueue.Polled polled) throws IOException {
        boolean isSameCluster = open.filter(log -> log.chain().clusterId().equals(polled.clusterId()))
                .isPresent();
        boolean continues = isSameCluster && nextTimeline.isEmpty();
        if (open.filter(log -> log.hasCuts() && !continues).isPresent()) {
            upload();
        } else if (continues) {
            fetch(open.orElseThrow());
        } else {
            OpenLog log = isSameCluster ? begin(polled, nextTimeline.getAsInt()) : resume(polled);
            open = Optional.of(log);
            nextTimeline = OptionalInt.empty();
            uploadDueNanos = nanos.getAsLong();
        }
    }

    private OpenLog begin(CutQueue.Polled polled, int timeline) {
        OpenLog log = OpenLog.begin(polled.clusterId(), timeline, polled.cut());
        notes.say("timeline " + log.chain().timelineName() + " can be recovered from its next base on");
        return log;
    }

    private OpenLog resume(CutQueue.Polled polled) throws IOException {
        Optional<ArchiveTimeline> timeline = state.list(archive).lastTimeline(polled.clusterId());
        Optional<ObjectName.Log> last =
                timeline.flatMap(found -> found.lastChain().lastLog());
        if (last.isPresent()) {
            try {
                OpenLog log = OpenLog.after(last.get(), archive.read(last.get()));
                resumedMs = System.currentTimeMillis();
                notes.say("continuing timeline " + log.chain().timelineName() + " from " + Times.text(log.lastMs()));
                return log;
            } catch (ArchiveException damaged) {
                notes.say(damaged.getMessage() + ". The archive has a gap from there");
            }
        }
        return begin(polled, timeline.map(ArchiveTimeline::number).orElse(1));
    }

    /** Adds one page of the entries that the last cut of the batch lacks, or else finishes the batch. */
    private void fetch(OpenLog log) throws IOException {
        Cut last = batch.getLast().cut();
        for (int shard = 0; shard < log.shards(); shard++) {
            Position have = log.position(shard);
            Position want = last.marks().get(shard).position();
            if (have.index() < want.index()) {
                fetchPage(log, shard, want.index());
                return;
            }
            if (have.contradicts(want) || (have.index() > want.index() && last.askedMs() > resumedMs)) {
                fork(log, shard);
                return;
            }
        }
        for (CutQueue.Polled polled : batch) {
            // Such a cut is older than another archiver's object, or of another history, which a later cut then shows.
            if (!log.beganAfter(polled.cut())) {
                fetched.add(polled.cut());
            }
            cuts.remove(polled);
        }
        batch = List.of();
    }

    private void addFetched(OpenLog log) throws IOException {
        Cut cut = fetched.element();
        if (log.endsBefore(cut)) {
            upload();
        } else if (cut.answeredMs() >= log.lastMs()) {
            log.add(fetched.remove());
        } else if (fetched.remove().askedMs() > resumedMs) {
            notes.failed(new IOException("the clock is behind the newest mark, of " + Times.text(log.lastMs())));
        }
    }

    private void fetchPage(OpenLog log, int shard, long until) throws IOException {
        Position have = log.position(shard);
        try {
            EntryRun page = source.entries(log.chain().clusterId(), shard, have.index(), until);
            releasedSinceNanos = OptionalLong.empty();
            if (have.contradicts(page.after())) {
                fork(log, shard);
            } else {
                log.add(shard, page);
            }
        } catch (Source.ReleasedException released) {
            releasedSinceNanos = OptionalLong.of(releasedSinceNanos.orElseGet(nanos));
            if (!released.isCertain && nanos.getAsLong() - releasedSinceNanos.getAsLong() < RELEASED_NANOS_MAX) {
                throw released;
            }
            notes.say(released.getMessage() + ". The archive has a gap from " + Times.text(log.lastMs()));
            endChain(log.chain().timeline());
        }
    }

    private void fork(OpenLog log, int shard) {
        notes.say("shard " + shard + " does not have the archived entry "
                + log.position(shard).index()
                + ", as after a start from old copies of the disks. A new timeline begins");
        endChain(log.chain().timeline() + 1);
    }

    private void endChain(int timeline) {
        nextTimeline = OptionalInt.of(timeline);
        releasedSinceNanos = OptionalLong.empty();
        cuts.clear();
        batch = List.of();
    }
}
