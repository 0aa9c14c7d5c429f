package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import dev.ashlar.backup.archive.Cut;
import dev.ashlar.backup.archive.Mark;

/** Takes a {@link Cut} every second. It does nothing else, so a backlog of entries does not delay a mark. */
final class Poller implements Worker.Job {
    private static final long INTERVAL_MS = 1_000;

    /** Pause after a failed poll. A transfer of leadership takes less, and so leaves no gap. */
    private static final long RETRY_MS = 100;

    /** Failures in a row from which the stores are asked only once an interval. */
    private static final int QUICK_RETRIES = 50;

    /** Secrets reach the pods at different times, so a short refusal is no reason to exit. */
    static final long DENIED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Source source;
    private final CutQueue cuts;
    private final ExecutorService requests;
    private final Notes notes;
    private final GapLog gaps;
    private Optional<Source.Cluster> cluster = Optional.empty();
    private long succeededNanos = System.nanoTime();
    private int failures;

    Poller(Source source, CutQueue cuts, ExecutorService requests, ArchiverState state, Notes notes) {
        this.source = source;
        this.cuts = cuts;
        this.requests = requests;
        this.notes = notes;
        this.gaps = new GapLog(state, notes);
    }

    @Override
    public long step() throws InterruptedException, Worker.FatalException {
        long startNanos = System.nanoTime();
        try {
            // A single failure is usually an election, and the search for stores could wait for one that hangs.
            if (cluster.isEmpty() || failures % 3 == 2) {
                cluster = Optional.of(source.discover());
            }
            poll(cluster.get());
            failures = 0;
            succeededNanos = System.nanoTime();
            notes.succeeded();
            return INTERVAL_MS - TimeUnit.NANOSECONDS.toMillis(succeededNanos - startNanos);
        } catch (IOException failed) {
            if (failed instanceof Source.DeniedException && startNanos - succeededNanos > DENIED_NANOS_MAX) {
                throw new Worker.FatalException(failed.getMessage()
                        + ". ASHLAR_TOKEN needs the role admin, and ASHLAR_CA_FILE the CA of the stores");
            }
            gaps.failed(failed);
            if (++failures > 3) {
                notes.failed(failed);
            }
            return failures < QUICK_RETRIES ? RETRY_MS : INTERVAL_MS;
        }
    }

    private void poll(Source.Cluster polled) throws IOException, InterruptedException {
        List<Callable<Mark>> asks = IntStream.range(0, polled.shards())
                .<Callable<Mark>>mapToObj(shard -> () -> source.mark(polled.id(), shard))
                .toList();
        long askedNanos = System.nanoTime();
        List<Mark> marks = new ArrayList<>();
        for (Future<Mark> mark : requests.invokeAll(asks)) {
            if (mark.state() != Future.State.SUCCESS) {
                throw mark.exceptionNow() instanceof IOException failed ? failed : new IOException(mark.exceptionNow());
            }
            marks.add(mark.resultNow());
        }
        // Both times are rounded outwards. The first one does not depend on a step of the clock during the poll.
        long answeredMs = System.currentTimeMillis() + 1;
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos) + 2;
        if (tookMs >= Cut.PRECISION_MS) {
            throw new IOException("the poll took " + tookMs + " ms");
        }
        Cut cut = new Cut(answeredMs - tookMs, answeredMs, marks);
        gaps.polled(cut);
        cuts.add(new CutQueue.Polled(polled.id(), cut));
    }
}
