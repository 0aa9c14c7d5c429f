package dev.ashlar.etcd.watch;

import java.util.BitSet;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.feed.Page;
import dev.ashlar.etcd.feed.WatchIndex;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest.FilterType;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.KeyRange;

/** One watch of a stream, and how far it is. Belongs to the event loop of its stream. */
final class Watcher {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    /** Heap for the objects of a watch, beside its keys. */
    private static final long OVERHEAD_BYTES = 400;

    /** The request without its filters and unknown fields, whose number has no limit. */
    private final WatchCreateRequest request;

    private final KeyRange range;
    private final boolean wantsPuts;
    private final boolean wantsDeletions;
    private final Reservation memory;
    private long id;
    /** Newest revision when the watch began. */
    private long begun;
    /** Lowest revision whose events were not sent yet. While the watch sleeps, {@link #entry} has that. */
    private long next;
    /** Null until the watch begins. */
    private WatchIndex.Entry entry;
    /** Whether anything was sent since the last look; the response to the request is the first. */
    private boolean active = true;

    private boolean isClosed;

    /** @param memory holds {@link #bytes} until {@link #close} */
    Watcher(WatchCreateRequest request, Reservation memory) {
        this.request = WatchCreateRequest.newBuilder()
                .setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd())
                .setStartRevision(request.getStartRevision())
                .setProgressNotify(request.getProgressNotify())
                .setPrevKv(request.getPrevKv())
                .setWatchId(request.getWatchId())
                .setFragment(request.getFragment())
                .build();
        // Without a key the range begins at the lowest one.
        this.range = new KeyRange(request.getKey().isEmpty() ? ZERO : request.getKey(), request.getRangeEnd());
        this.wantsPuts = !request.getFiltersList().contains(FilterType.NOPUT);
        this.wantsDeletions = !request.getFiltersList().contains(FilterType.NODELETE);
        this.memory = memory;
    }

    /** Heap that the watch of a request takes. */
    static long bytes(WatchCreateRequest request) {
        return OVERHEAD_BYTES + request.getKey().size() + request.getRangeEnd().size();
    }

    /** @param revision the newest one */
    void begin(long newId, long revision) {
        id = newId;
        begun = revision;
        next = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    }

    /** Enters an index, awake, and leaves the one before. {@code woken} runs each time the watch wakes. */
    void enter(WatchIndex.Member index, long newest, Consumer<Watcher> woken) {
        if (entry != null) {
            entry.wake();
            entry.remove();
        }
        entry = index.add(range, newest, from -> {
            next = from;
            woken.accept(this);
        });
    }

    /** Leaves the reading to the index, unless the watch is behind it. Returns whether the watch sleeps. */
    boolean sleep() {
        return entry.sleep(next);
    }

    void wake() {
        entry.wake();
    }

    void close() {
        isClosed = true;
        if (entry != null) {
            entry.remove();
        }
        memory.close();
    }

    boolean isClosed() {
        return isClosed;
    }

    long id() {
        return id;
    }

    long next() {
        return entry.isAsleep() ? entry.next() : next;
    }

    long begun() {
        return begun;
    }

    KeyRange range() {
        return range;
    }

    WatchCreateRequest request() {
        return request;
    }

    /** The request that created this watch. */
    WatchRequest whole() {
        return WatchRequest.newBuilder().setCreateRequest(request).build();
    }

    boolean wantsPrevKv() {
        return request.getPrevKv();
    }

    /**
     * Whether the changes that this watch needs next are gone. A write and the compaction of its revision may be applied
     * together, and a watch that had begun before both still gets the event, as in etcd. A watch that wants previous values
     * is canceled instead, since those are not read below a compaction.
     */
    boolean isCompacted(Changes changes) {
        boolean passesCompaction = next > begun && !wantsPrevKv() && !changes.isPartial();
        return next < (passesCompaction ? changes.intact() : changes.compacted());
    }

    boolean wantsFragments() {
        return request.getFragment();
    }

    /** Whether a client that resumes after a progress notification at this revision gets nothing before its start. */
    boolean hasStarted(long revision) {
        return revision + 1 >= request.getStartRevision();
    }

    /** Whether to tell the client how far the watch is, since it asked for that and has heard nothing lately. */
    boolean isSilent() {
        boolean silent = request.getProgressNotify() && !active;
        active = false;
        return silent;
    }

    /** Indexes of a page's events up to a revision that are for this watch, and were not sent yet. */
    BitSet unsentIn(Page page, long lastRevision) {
        BitSet found = isClosed || next > lastRevision ? new BitSet() : page.eventsIn(range);
        for (int i = found.nextSetBit(0); i >= 0; i = found.nextSetBit(i + 1)) {
            Event event = page.changes().events().get(i);
            long revision = event.getKv().getModRevision();
            boolean wantsType = event.getType() == Event.EventType.PUT ? wantsPuts : wantsDeletions;
            if (revision < next || revision > lastRevision || !wantsType) {
                found.clear(i);
            }
        }
        return found;
    }

    /** Records that the events of a revision were sent. */
    void sent(long revision) {
        active = true;
        passed(revision);
    }

    /** Records that no event up to a revision is left to send. */
    void passed(long revision) {
        next = Math.max(next, revision + 1);
    }
}
