package dev.ashlar.etcd.watch;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.feed.EventBatch;
import dev.ashlar.etcd.feed.Page;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;

/**
 * Delivery of a revision that is larger than a page, to the watches of one stream. The revision is never in memory as a whole.
 *
 * <p>A watch that permits no fragments must get the revision in one message, and gRPC writes the length of a message first. So
 * a first pass over the pages measures the events of each watch. Then the watches get their events one after the other, page by
 * page as the client reads them. Belongs to the event loop of its stream.
 */
final class LargeRevision {
    /** Limit of protobuf for a message, less room for the head. */
    private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - (1 << 10);

    /** Size from which etcd splits a response into fragments. */
    private static final int FRAGMENT_BYTES = Checks.REQUEST_BYTES_MAX;

    /** The events of one watch. */
    private static final class Share {
        private final Watcher watcher;
        /** Where the next page with events for the watch begins. */
        private int change;

        private long totalBytes;
        private long sentBytes;

        Share(Watcher watcher, int change) {
            this.watcher = watcher;
            this.change = change;
        }
    }

    private final long revision;
    private final long compacted;
    private final boolean prevKv;
    private final List<Watcher> watchers;
    private final EventSender sender;
    private final Consumer<Watcher> tooLarge;
    /** In the order of their first events, so that watches with few events share the read of a page. */
    private final Map<Watcher, Share> measured = new LinkedHashMap<>();

    private final Queue<Share> unsent = new ArrayDeque<>();
    private boolean isMeasuring = true;
    private int nextToMeasure;

    /** Number of watches whose events in the present page are measured. */
    private int measuredInPage;

    /**
     * @param first the first page of the revision
     * @param watchers the watches that need the revision next
     * @param prevKv whether the pages are read with previous values
     * @param tooLarge cancels a watch whose events fit into no message
     */
    LargeRevision(
            Changes first, List<Watcher> watchers, boolean prevKv, EventSender sender, Consumer<Watcher> tooLarge) {
        this.revision = first.to() + 1;
        this.compacted = first.compacted();
        this.watchers = watchers;
        this.prevKv = prevKv;
        this.sender = sender;
        this.tooLarge = tooLarge;
    }

    long revision() {
        return revision;
    }

    boolean prevKv() {
        return prevKv;
    }

    /** Where the page begins that {@link #step} needs next. */
    int nextChange() {
        return isMeasuring ? nextToMeasure : unsent.element().change;
    }

    boolean isDone() {
        return !isMeasuring && unsent.isEmpty();
    }

    /** Whether a watch has got a part of its events. Nothing else may be sent on the stream before the rest. */
    boolean isInResponse() {
        return !unsent.isEmpty() && unsent.element().sentBytes > 0;
    }

    /**
     * Takes the page at {@link #nextChange} for one watch. Throws when a response that has begun cannot be finished.
     *
     * @return whether another step needs the same page
     */
    boolean step(Page page) {
        Changes changes = page.changes();
        if (changes.compacted() >= revision && changes.compacted() != compacted) {
            // The compaction has taken the previous values, or the revision itself.
            giveUp();
            return false;
        }
        if (!isMeasuring) {
            return !unsent.isEmpty() && nextChange() == page.firstChange() && send(unsent.element(), page);
        }
        if (measuredInPage < watchers.size()) {
            measure(watchers.get(measuredInPage++), page);
            return true;
        }
        endMeasuring(page);
        return false;
    }

    private void giveUp() {
        if (isInResponse()) {
            throw EtcdError.WATCH_INTERRUPTED.exception();
        }
        isMeasuring = false;
        unsent.clear();
    }

    private void measure(Watcher watcher, Page page) {
        BitSet events = watcher.unsentIn(page, revision);
        for (int i = events.nextSetBit(0); i >= 0; i = events.nextSetBit(i + 1)) {
            measured.computeIfAbsent(watcher, first -> new Share(watcher, page.firstChange())).totalBytes +=
                    EventBatch.size(EventBatch.as(page.changes().events().get(i), watcher.wantsPrevKv()));
        }
    }

    private void endMeasuring(Page page) {
        measuredInPage = 0;
        nextToMeasure = page.changes().nextChange();
        isMeasuring = page.changes().isPartial();
        if (!isMeasuring) {
            watchers.stream().filter(watcher -> !measured.containsKey(watcher)).forEach(idle -> idle.passed(revision));
            for (Share share : measured.values()) {
                if (share.totalBytes > MESSAGE_BYTES_MAX && !share.watcher.wantsFragments()) {
                    tooLarge.accept(share.watcher);
                } else {
                    unsent.add(share);
                }
            }
        }
    }

    /** Sends a watch its events of one page. Returns false when the client or the memory had no room. */
    private boolean send(Share share, Page page) {
        Watcher watcher = share.watcher;
        if (watcher.isClosed()) {
            unsent.remove();
            return true;
        }
        BitSet selected = watcher.unsentIn(page, revision);
        Optional<EventBatch> batch = sender.batch(page, selected, watcher);
        if (batch.isEmpty()) {
            return false;
        }
        long leftBytes = share.totalBytes - share.sentBytes - batch.get().size();
        if (leftBytes < 0 || (leftBytes > 0 && !page.changes().isPartial())) {
            throw EtcdError.WATCH_INTERRUPTED.exception();
        }
        if (!selected.isEmpty()) {
            sender.send(part(share, batch.get(), leftBytes));
        }
        share.sentBytes += batch.get().size();
        share.change = page.changes().nextChange();
        if (leftBytes == 0) {
            watcher.sent(revision);
            unsent.remove();
        }
        return true;
    }

    private EventPart part(Share share, EventBatch events, long leftBytes) {
        return share.watcher.wantsFragments() && share.totalBytes >= FRAGMENT_BYTES
                ? EventPart.whole(sender.head(share.watcher, revision, leftBytes > 0), events)
                : new EventPart(sender.head(share.watcher, revision, false), events, (int) share.sentBytes, (int)
                        share.totalBytes);
    }
}
