package dev.ashlar.etcd.feed;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import com.google.protobuf.ByteString;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;

import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.KeyRange;

/**
 * Index of the watches of one keyspace, event loop and {@linkplain ChangePages.Detail kind of page}, by their key ranges.
 *
 * <ol>
 *   <li>A watch that is not behind the index <em>sleeps</em>: the index reads the changes in its place, and the position of
 *       the index is that of the watch. So a write costs nothing for the watches of other keys.
 *   <li>A page with a key in its range wakes a watch before the position moves. The watch's reader is offered that page.
 *   <li>A watch that is awake has its own position and reads for itself, until it can sleep again. The index never waits for it.
 *   <li>The index judges only whole revisions that are not compacted. Any other page, and a failed read, wake all watches.
 * </ol>
 *
 * <p>Belongs to its event loop.
 */
public final class WatchIndex {
    /** Owner of watches, such as a stream. */
    public interface Reader {
        /**
         * Offers a page that has woken watches of this reader. A reader that cannot use it now reads the changes itself.
         *
         * @param from the revision from which the page was read
         */
        void offer(long from, ChangePages.Detail detail, Page page);

        /** Tells the reader that there may be changes for its watches that are awake. */
        void proceed();
    }

    private final ChangePages pages;
    private final Context loop;
    private final ChangePages.Detail detail;
    private final Runnable whenUnused;
    private final Runnable unlisten;
    private final IntervalTree<Entry> entries = new IntervalTree<>();
    private final Set<Reader> listening = new LinkedHashSet<>();
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private int members;

    /** Last revision that has no events for any sleeping watch. */
    private long position;
    /** Highest revision that is known to exist. */
    private long newest;

    private boolean isReading;

    WatchIndex(ChangePages pages, Context loop, ChangePages.Detail detail, Runnable whenUnused) {
        this.pages = pages;
        this.loop = loop;
        this.detail = detail;
        this.whenUnused = whenUnused;
        this.unlisten = pages.listen(this::signal);
    }

    Member join(Reader reader) {
        members++;
        return new Member(reader);
    }

    /** A reader's use of the index. */
    public final class Member {
        private final Reader reader;
        private boolean isListening;
        private boolean isClosed;

        private Member(Reader reader) {
            this.reader = reader;
        }

        /**
         * Adds a watch, which is awake.
         *
         * @param revision the newest revision that the reader knows
         * @param woken gets the watch's next revision each time the watch wakes; it must not call the index
         */
        public Entry add(KeyRange range, long revision, LongConsumer woken) {
            if (entries.isEmpty() && !isReading) {
                position = revision;
            }
            newest = Math.max(newest, revision);
            return new Entry(reader, range, woken);
        }

        /**
         * Lets the index read for the watches that have fallen asleep. Must also be called now and then, since the
         * keyspace's revision can rise without a signal. The reader may be called before this returns.
         *
         * @param wantsAllChanges whether every change calls {@link Reader#proceed} from now on
         */
        public void follow(boolean wantsAllChanges) {
            if (isClosed) {
                return;
            }
            listen(wantsAllChanges);
            read();
        }

        private void listen(boolean wanted) {
            if (wanted && !isListening) {
                listening.add(reader);
            } else if (!wanted && isListening) {
                listening.remove(reader);
            }
            isListening = wanted;
        }

        /** Ends the use. The reader removes its entries itself. */
        public void close() {
            if (!isClosed) {
                isClosed = true;
                listen(false);
                if (--members == 0) {
                    unlisten.run();
                    whenUnused.run();
                }
            }
        }
    }

    /** One watch in the index. */
    public final class Entry {
        private static final long AWAKE = -1;

        private final Reader reader;
        private final LongConsumer woken;
        /** Null after {@link #remove}. */
        private IntervalTree.Node<Entry> node;
        /** The watch's next revision when it fell asleep. */
        private long sleepsFrom = AWAKE;

        private Entry(Reader reader, KeyRange range, LongConsumer woken) {
            this.reader = reader;
            this.woken = woken;
            this.node = entries.add(range, this);
        }

        /**
         * Puts the watch to sleep, unless it is behind the index. {@link Member#follow} must be called afterwards.
         *
         * @param next lowest revision whose events the watch has not got
         * @return whether the watch sleeps
         */
        public boolean sleep(long next) {
            if (next > position) {
                sleepsFrom = next;
            }
            return isAsleep();
        }

        public boolean isAsleep() {
            return sleepsFrom != AWAKE;
        }

        /** Lowest revision that may have events for the watch, which must be asleep. */
        public long next() {
            return Math.max(sleepsFrom, position + 1);
        }

        /** Gives a sleeping watch its own position back. */
        public void wake() {
            if (isAsleep()) {
                long next = next();
                sleepsFrom = AWAKE;
                woken.accept(next);
            }
        }

        public void remove() {
            if (node != null) {
                entries.remove(node);
                node = null;
            }
        }
    }

    /** Any thread. */
    private void signal() {
        if (isSignalled.compareAndSet(false, true)) {
            loop.runOnContext(now -> {
                isSignalled.set(false);
                read();
                List.copyOf(listening).forEach(Reader::proceed);
            });
        }
    }

    private void read() {
        if (isReading || entries.isEmpty()) {
            return;
        }
        newest = Math.max(newest, pages.revision());
        if (position < newest) {
            isReading = true;
            pages.read(loop, position + 1, 0, detail, this::take);
        }
    }

    private void take(AsyncResult<Page> read) {
        long from = position + 1;
        Set<Reader> woken = new LinkedHashSet<>();
        Consumer<Entry> wake = entry -> {
            if (entry.isAsleep()) {
                entry.wake();
                woken.add(entry.reader);
            }
        };
        if (read.succeeded() && isWhole(read.result().changes(), from)) {
            Changes changes = read.result().changes();
            entries.forEachContaining(sortedKeys(changes), wake);
            position = changes.to();
        } else {
            entries.forEach(wake);
            // No watch sleeps now, so the index can skip what it cannot judge.
            position = newest;
        }
        isReading = false;
        if (read.succeeded()) {
            offer(from, read.result(), woken.iterator());
        } else {
            woken.forEach(Reader::proceed);
        }
        read();
    }

    private static boolean isWhole(Changes changes, long from) {
        return !changes.isPartial() && changes.to() >= from && changes.compacted() <= from;
    }

    private static List<ByteString> sortedKeys(Changes changes) {
        return changes.events().stream()
                .map(event -> event.getKv().getKey())
                .sorted(KeyRange::compare)
                .toList();
    }

    /** Each reader is a task of its own in the time slices, and what a reader continues later comes before the next one. */
    private void offer(long from, Page page, Iterator<Reader> readers) {
        if (readers.hasNext()) {
            page.continueLater(() -> offer(from, page, readers));
            readers.next().offer(from, detail, page);
        }
    }
}
