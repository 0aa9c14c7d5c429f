package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.backup.file.Progress;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Target.Position;
import dev.ashlar.cli.output.ValuePreview;

/**
 * Copies a running etcd into a keyspace and then compares the two, with one page of keys in memory. A scan copies the
 * keys that existed when the migration began, and a watch copies all later changes. The keyspace keeps etcd's history
 * from that starting revision on. So if a key changes before the scan reaches it, its version at the starting revision
 * is copied first, and then the change.
 *
 * <p>etcd may compact old revisions at any time, so the scan does not read from one fixed revision. Before each page
 * the watch catches up, and the page is read at the revision that the watch has reached. Not thread-safe.
 */
final class Copier implements AutoCloseable {
    /**
     * Maximum number of revisions by which a migration may lag behind etcd and still resume its watch. A resumed watch
     * makes etcd load all missed changes at once, so a longer backlog could exhaust etcd's memory.
     */
    static final long BACKLOG_MAX = 10_000;

    static final long LARGE_DATABASE_BACKLOG_MAX = 1_000;
    private static final long LARGE_DATABASE_BYTES = 192 << 20;

    private static final int WATCH_FAILURES_MAX = 5;
    private static final int CHANGED_BYTES_MAX = 8 << 20;
    private static final int SET_ENTRY_BYTES = 128;

    private final Source source;
    private final Target target;
    private final long base;
    private final PartWriter writer;
    private byte[] lastKey;
    private boolean hasAllKeys;

    private Optional<Source.Watch> watch = Optional.empty();
    /**
     * Number of upcoming watch events to skip as duplicates. A reopened watch replays a partly copied etcd revision
     * from its first event.
     */
    private int repeated;

    /**
     * Bounded cache of keys that changed in etcd before the migration's scan reached them. The target keyspace keeps
     * etcd's history from the migration's starting revision, so on a key's first change, its version at that revision
     * is read from etcd and copied. The cache avoids repeating that read on later changes.
     */
    private final Set<ByteBuffer> changed = new HashSet<>();

    private long changedBytes;

    Copier(Source source, Target target, Target.Progress copy) {
        this.source = source;
        this.target = target;
        this.base = copy.base();
        this.writer = new PartWriter(target, copy);
        this.lastKey = copy.lastKey();
    }

    /**
     * Whether a migration that has copied etcd's changes up to {@code position} can resume. etcd must not have
     * compacted the last complete revision up to that position: to preserve etcd's history, the migration still has to
     * read the later changes, and the previous versions of changed keys that it has not copied yet.
     */
    static boolean canContinue(Source source, Position position) throws InterruptedException {
        return !source.isCompacted(lastWhole(position));
    }

    /**
     * Whether resuming a watch this many revisions back could overload etcd, which loads all missed changes at once.
     * The size of those changes is unknown, but cannot exceed that of etcd's database, so a small database is allowed a
     * longer backlog.
     */
    static boolean isTooFarBehind(Source source, long revisions) throws InterruptedException {
        return revisions > BACKLOG_MAX
                || (revisions > LARGE_DATABASE_BACKLOG_MAX && source.databaseBytes() > LARGE_DATABASE_BYTES);
    }

    static long lastWhole(Position position) {
        return position.changes() == 0 ? position.revision() : position.revision() - 1;
    }

    /** The revision of the latest etcd change that has been written to the target keyspace or buffered for it. */
    long revision() {
        return writer.position().revision();
    }

    // ---- Copying etcd's changes from a watch

    /** Copies etcd's changes at least up to its current revision. Never stops between two changes of one revision. */
    void catchUp() throws InterruptedException {
        long goal = source.revision();
        if (goal < revision()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "etcd is at revision " + goal + ", below the copy at " + revision()
                            + ": it was restored, or is another etcd. Discard the copy with --abort.");
        }
        for (int failures = 0; revision() < goal || writer.position().changes() > 0; ) {
            try {
                add(openWatch().next());
                failures = 0;
            } catch (IOException broken) {
                close();
                if (++failures == WATCH_FAILURES_MAX) {
                    throw unreadable(broken);
                }
                if (isTooFarBehind(source, source.revision() - revision())) {
                    throw new CliException(
                            ExitCode.REFUSED,
                            "the watch has failed, and etcd would have to load too many changes for a new one,"
                                    + " so the next run starts over.");
                }
            }
        }
        writer.flush();
    }

    static CliException unreadable(IOException broken) {
        return new CliException(
                ExitCode.UNREACHABLE,
                "the changes of etcd cannot be read: " + ValuePreview.printable(String.valueOf(broken.getMessage()))
                        + ". If etcd is slow, raise --timeout.");
    }

    private CliException compacted() {
        return new CliException(
                ExitCode.REFUSED,
                "etcd has compacted the changes after revision " + revision()
                        + " before they were copied, so the next run starts over.");
    }

    private Source.Watch openWatch() throws InterruptedException {
        if (watch.isEmpty()) {
            if (!canContinue(source, writer.position())) {
                throw compacted();
            }
            watch = Optional.of(source.watch(lastWhole(writer.position()) + 1));
            repeated = writer.position().changes();
        }
        return watch.get();
    }

    private void add(Source.Changes received) throws InterruptedException {
        int skipped = Math.min(repeated, received.changes().size());
        repeated -= skipped;
        List<Source.Change> changes =
                received.changes().subList(skipped, received.changes().size());
        if (!hasAllKeys) {
            addReplaced(changes);
        }
        for (Source.Change change : changes) {
            writer.add(change);
        }
        if (received.endsRevision()) {
            writer.endRevision();
        }
    }

    /**
     * Handles watch events for keys that the scan in {@link #copyKeys} has not reached yet: copies each such key as it
     * was when the migration began. The target keyspace needs that version because it keeps etcd's history from then
     * on. The scan would miss it, since it will read the key at a revision after the event.
     */
    private void addReplaced(List<Source.Change> changes) throws InterruptedException {
        if (changedBytes > CHANGED_BYTES_MAX) {
            changed.clear();
            changedBytes = 0;
        }
        List<Source.Change> first = new ArrayList<>();
        for (Source.Change change : changes) {
            byte[] key = change.key().key();
            if (Arrays.compareUnsigned(key, lastKey) > 0 && changed.add(ByteBuffer.wrap(key))) {
                changedBytes += key.length + SET_ENTRY_BYTES;
                if (change.isDeletion() || change.key().createRevision() <= base) {
                    first.add(change);
                }
            }
        }
        for (List<Source.Change> batch : Source.batches(first)) {
            for (KeyValue replaced : source.replacedBy(batch).orElseThrow(this::compacted)) {
                if (replaced.modRevision() <= base) {
                    writer.addReplaced(replaced);
                }
            }
        }
    }

    // ---- Scanning and comparing etcd's keys

    /**
     * Brings the target keyspace up to date with the watch on etcd, and then reads etcd's next page of keys. The read
     * uses the revision of the last copied watch event, so that the page and the keyspace reflect the same moment.
     */
    private Source.Page pageAfter(byte[] last) throws InterruptedException {
        while (true) {
            catchUp();
            Optional<Source.Page> page = source.keysAfter(last, revision());
            if (page.isPresent()) {
                return page.get();
            }
        }
    }

    /**
     * Scans etcd's remaining keys in order, and copies those that are unchanged since the migration began. Changed keys
     * are copied from the watch on etcd instead.
     */
    void copyKeys(Progress progress) throws InterruptedException {
        while (!hasAllKeys) {
            Source.Page page = pageAfter(lastKey);
            for (KeyValue key : page.keys()) {
                if (key.modRevision() <= base) {
                    writer.addNext(key);
                }
                lastKey = key.key();
                progress.add(1, key.bytes());
            }
            writer.flush();
            hasAllKeys = page.isLast();
        }
        progress.done();
    }

    /** Compares all keys of etcd with those of the target keyspace, and fails at the first difference. */
    void compare(Progress progress) throws InterruptedException {
        byte[] last = {};
        for (boolean isLast = false; !isLast; ) {
            Source.Page page = pageAfter(last);
            Deque<KeyValue> copied = new ArrayDeque<>();
            for (KeyValue key : page.keys()) {
                if (copied.isEmpty()) {
                    copied = copiedAfter(last);
                }
                compare(key, Optional.ofNullable(copied.poll()));
                last = key.key();
                progress.add(1, key.bytes());
            }
            isLast = page.isLast();
        }
        Optional<KeyValue> extra = Optional.ofNullable(copiedAfter(last).peek());
        if (extra.isPresent()) {
            throw differs(extra.get(), "is in the copy, but not in etcd");
        }
        progress.done();
    }

    private Deque<KeyValue> copiedAfter(byte[] last) throws InterruptedException {
        Target.Page page = target.keysAfter(last);
        if (!page.position().equals(writer.position())) {
            throw PartWriter.concurrentChange(target);
        }
        return new ArrayDeque<>(page.keys());
    }

    private void compare(KeyValue original, Optional<KeyValue> copy) {
        int order = copy.map(key -> Arrays.compareUnsigned(original.key(), key.key()))
                .orElse(-1);
        if (order < 0) {
            throw differs(original, "is missing in the copy");
        }
        if (order > 0) {
            throw differs(copy.orElseThrow(), "is in the copy, but not in etcd");
        }
        Optional<String> field = original.difference(copy.orElseThrow());
        if (field.isPresent()) {
            throw differs(original, "has another " + field.get() + " in the copy");
        }
    }

    private CliException differs(KeyValue key, String how) {
        return new CliException(
                ExitCode.REFUSED,
                "the two sides differ at revision " + revision() + ": the key " + key.name() + " " + how
                        + ". Discard the copy with --abort, and migrate again.");
    }

    /**
     * Writes etcd's leases, given as originally granted TTL in seconds by lease ID, to the target keyspace. The TTLs
     * start to run when the migration finishes and the keyspace begins to serve clients.
     */
    void copyLeases(Map<Long, Long> leases) throws InterruptedException {
        for (Map.Entry<Long, Long> lease : leases.entrySet()) {
            writer.addLease(lease.getKey(), lease.getValue());
        }
        writer.flush();
    }

    /** Closes the watch on the source etcd. The next {@link #catchUp} opens a new one if there are changes to copy. */
    @Override
    public void close() {
        watch.ifPresent(Source.Watch::close);
        watch = Optional.empty();
    }
}
