package dev.ashlar.etcd.watch;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.feed.EventBatch;
import dev.ashlar.etcd.feed.Page;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchResponse;

/**
 * Sender of a stream's events. Each revision has a response of its own, as in etcd. What had happened before a watch began
 * comes together, and so does what happened while the client had too much to read. Belongs to the event loop of its stream.
 */
final class EventSender {
    private final Backend backend;
    private final WatchStream.Out out;
    /** Newest revision when the client had too much to read. */
    private long late;
    /** Highest revision in a response with events. */
    private long highest;

    EventSender(Backend backend, WatchStream.Out out) {
        this.backend = backend;
        this.out = out;
    }

    long highest() {
        return highest;
    }

    /** Some events of a page for a watch; empty when the client or the memory has no room. */
    Optional<EventBatch> batch(Page page, BitSet selected, Watcher watcher) {
        return out.isFull() ? Optional.empty() : page.batch(selected, watcher.wantsPrevKv(), out.copiesEvents());
    }

    /** Records that the client has too much to read at this revision. */
    void isLateAt(long revision) {
        late = revision;
    }

    /** Sends a watch its events of a page with whole revisions. Returns false when the client or the memory had no room. */
    boolean send(Watcher watcher, Page page) {
        List<Event> events = page.changes().events();
        long to = page.changes().to();
        long past = Math.max(watcher.begun(), late);
        BitSet unsent = watcher.unsentIn(page, to);
        int next = unsent.nextSetBit(0);
        while (true) {
            if (next < 0 || watcher.isClosed()) {
                watcher.passed(to);
                return true;
            }
            long first = revisionOf(events.get(next));
            long last = Math.min(to, Math.max(first, past));
            BitSet selected = new BitSet();
            for (; next >= 0 && revisionOf(events.get(next)) <= last; next = unsent.nextSetBit(next + 1)) {
                selected.set(next);
            }
            Optional<EventBatch> batch = batch(page, selected, watcher);
            if (batch.isEmpty()) {
                watcher.passed(first - 1);
                return false;
            }
            // As in etcd, the header of past events has the store's revision, even if more of them follow.
            long revision = first <= past ? Math.max(to, watcher.begun()) : first;
            send(EventPart.whole(head(watcher, revision, false), batch.get()));
            watcher.sent(last);
        }
    }

    WatchResponse head(Watcher watcher, long revision, boolean isFragment) {
        return WatchResponse.newBuilder()
                .setHeader(backend.header(revision))
                .setWatchId(watcher.id())
                .setFragment(isFragment)
                .build();
    }

    void send(EventPart part) {
        highest = Math.max(highest, part.head().getHeader().getRevision());
        out.send(part);
    }

    private static long revisionOf(Event event) {
        return event.getKv().getModRevision();
    }
}
