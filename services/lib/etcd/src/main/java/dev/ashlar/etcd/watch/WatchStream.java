package dev.ashlar.etcd.watch;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;

import dev.ashlar.common.admission.Load;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.feed.ChangePages.Detail;
import dev.ashlar.etcd.feed.Page;
import dev.ashlar.etcd.feed.WatchIndex;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/**
 * The watches of one client's stream.
 *
 * <ol>
 *   <li>A watch begins after every revision that was acknowledged before, whichever store acknowledged it. The replica
 *       may still be behind, and then does not know of a recent compaction. Without a leader the watch begins at the
 *       revision of this store, as in etcd, if this store knows who may watch.
 *   <li>The changes of one revision are never split, unless the client permits fragments.
 *   <li>A client resumes after the last progress notification. So a notification is never below an event that was sent, never
 *       above one that was not, and never before the start of a watch.
 *   <li>A client that does not read gets nothing more until it does, and its requests wait. The stream holds no events
 *       meanwhile: it reads them again.
 *   <li>The stream outlasts a lost leader, a replica that comes or goes, and a lack of memory: it tries again. It ends when
 *       only this store gets no changes, so that the client resumes at another one.
 * </ol>
 *
 * <p>Watches that are up to date sleep in a {@link WatchIndex}, and the stream reads only for the others. Belongs to one event loop.
 */
public final class WatchStream implements WatchIndex.Reader {
    /** Id in a response that belongs to no watch, or to all of them. */
    private static final long NO_ID = -1;

    private static final int WATCHES_MAX = 10_000;
    private static final long NOT_WANTED = Long.MAX_VALUE;

    /** A client that may send this request may have any watch, so its watches need no checks of their own. */
    private static final WatchRequest ALL_KEYS = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setRangeEnd(ByteString.copyFrom(new byte[1])))
            .build();

    /** Client of the stream. */
    public interface Out {
        /** Sends a response without events. */
        void send(WatchResponse response);

        void send(EventPart part);

        /** Whether {@link #send(EventPart)} copies even a large batch. */
        default boolean copiesEvents() {
            return true;
        }

        /** Whether the client has too much to read already. When it has read that, {@link WatchStream#proceed} is called. */
        boolean isFull();

        /** Ends the stream. */
        void fail(EtcdError error);

        /** Throws an {@link EtcdException} if the client may not send this request now. */
        void permit(WatchRequest request);
    }

    private final Backend backend;
    private final Context loop;
    private final Out out;
    private final EventSender sender;
    private final Map<Long, Watcher> watchers = new TreeMap<>();
    /** The watches that do not sleep in the index. */
    private final Map<Long, Watcher> awake = new TreeMap<>();

    private final WatchRequests requests;
    private WatchIndex.Member index;
    /** Whether the pages of the index have previous values. All watches share one index, which keeps them in order. */
    private boolean indexHasPrevKv;

    private Runnable whenReady = () -> {};
    private Runnable whenEmpty = () -> {};
    private long nextId;

    /** Highest revision that is known to exist. A read of changes may reach further than {@link Backend#revision}. */
    private long newest;
    /** Number of waiting requests that came before this store last caught up with the leader. */
    private int confirmed;
    /** Lowest revision that answers the client's request for progress. */
    private long progressWanted = NOT_WANTED;

    private long toldProgress;
    /** Null unless the stream is busy with a revision that is larger than a page. */
    private LargeRevision large;

    private boolean isConfirming;
    private boolean isReading;
    private boolean isProceeding;
    private boolean isClosed;

    /**
     * Creates a stream on the event loop of a context.
     *
     * @param load pays for the memory of the requests and watches
     */
    public WatchStream(Backend backend, Load load, Context loop, Out out) {
        this.backend = backend;
        this.loop = loop;
        this.out = out;
        this.sender = new EventSender(backend, out);
        this.requests = new WatchRequests(load);
        this.index = backend.changes().join(loop, Detail.NONE, this);
    }

    /** Takes a request of the client. Requests are handled in their order. */
    public void receive(WatchRequest request) {
        if (!isClosed) {
            refusal(() -> requests.add(request)).ifPresent(this::fail);
        }
        // Otherwise the request before this one waits for something that calls proceed.
        if (requests.size() == 1) {
            proceed();
        }
    }

    /** Whether another request is welcome. */
    public boolean isReady() {
        return requests.size() < WatchRequests.READY_BELOW;
    }

    /** Has a task run each time {@link #isReady} has turned true. */
    public void whenReady(Runnable task) {
        whenReady = task;
    }

    /** Has a task run when the stream has neither watches nor requests. The task must lead to {@link #close}. */
    public void whenEmpty(Runnable task) {
        whenEmpty = task;
        proceed();
    }

    /** Ends all watches. */
    public void close() {
        isClosed = true;
        List.copyOf(watchers.values()).forEach(this::remove);
        requests.close();
        index.close();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Ends the stream with an error for the client. */
    public void fail(EtcdError error) {
        if (!isClosed) {
            close();
            out.fail(error);
        }
    }

    /** Ends the stream, unless the cause passes by itself: then the next change or {@link #check} tries again. */
    private void failUnlessTransient(Throwable cause) {
        EtcdError error = errorOf(cause);
        if (error != EtcdError.NO_LEADER && error != EtcdError.TIMEOUT && error != EtcdError.TOO_MANY_REQUESTS) {
            fail(error);
        }
    }

    private static EtcdError errorOf(Throwable cause) {
        return cause instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
    }

    private static Optional<EtcdError> refusal(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (EtcdException refused) {
            return Optional.of(refused.error());
        }
    }

    /** Sends what there is to send. */
    @Override
    public void proceed() {
        if (isProceeding || isClosed) {
            return;
        }
        isProceeding = true;
        try {
            newest = Math.max(newest, backend.revision());
            handleRequests();
            sendProgress();
        } finally {
            isProceeding = false;
        }
        if (watchers.isEmpty() && requests.size() == 0 && !isClosed) {
            whenEmpty.run();
        }
        sleepOrWake();
        if (out.isFull()) {
            sender.isLateAt(newest);
        } else if (!isReading && !isClosed) {
            readChanges();
        }
        index.follow(!awake.isEmpty() || requests.size() > 0 || progressWanted != NOT_WANTED);
    }

    /** A request for progress keeps all watches awake, since the index does not tell when it has passed a revision. */
    private void sleepOrWake() {
        if (progressWanted != NOT_WANTED) {
            watchers.values().forEach(Watcher::wake);
        } else if (!isReading && large == null) {
            awake.values().removeIf(Watcher::sleep);
        }
    }

    private boolean maySend() {
        return !isClosed && !out.isFull() && !isInResponse();
    }

    private boolean isInResponse() {
        return large != null && large.isInResponse();
    }

    // ---- Requests

    private void handleRequests() {
        boolean wasReady = isReady();
        while (requests.size() > 0 && !isConfirming && maySend()) {
            if (confirmed == 0 && requests.nextNeedsLeader()) {
                confirm();
                if (confirmed == 0) {
                    break;
                }
            } else {
                confirmed = Math.max(0, confirmed - 1);
                handle(requests.remove());
            }
        }
        if (!wasReady && isReady()) {
            loop.runOnContext(later -> whenReady.run());
        }
    }

    /** Catches up with the leader, once for all requests that wait. */
    private void confirm() {
        int waiting = requests.size();
        isConfirming = true;
        backend.readyToWatch().onComplete(revision -> {
            isConfirming = false;
            if (revision.succeeded() || mayGoOnAlone(revision.cause())) {
                newest = Math.max(newest, revision.succeeded() ? revision.result() : backend.revision());
                confirmed = waiting;
                proceed();
            } else {
                failUnlessTransient(revision.cause());
            }
        });
    }

    private boolean mayGoOnAlone(Throwable cause) {
        return errorOf(cause) == EtcdError.NO_LEADER && backend.revision() > 0 && backend.knowsRights();
    }

    private void handle(WatchRequests.Request request) {
        switch (request) {
            case WatchRequests.Create(Watcher watcher) -> create(watcher);
            case WatchRequests.Refused(EtcdError error) -> refuse(error.text());
            case WatchRequests.Cancel(long id) ->
                Optional.ofNullable(watchers.get(id)).ifPresent(watcher -> cancel(watcher, ""));
            case WatchRequests.Progress() -> {
                progressWanted = newest;
                sendProgress();
            }
        }
    }

    private void create(Watcher watcher) {
        String problem = problem(watcher);
        if (!problem.isEmpty()) {
            watcher.close();
            refuse(problem);
            return;
        }
        long id = watcher.request().getWatchId() == 0
                ? freeId()
                : watcher.request().getWatchId();
        watcher.begin(id, newest);
        if (watcher.wantsPrevKv() && !indexHasPrevKv) {
            indexHasPrevKv = true;
            index.close();
            index = backend.changes().join(loop, Detail.PREV_KV, this);
            watchers.values().forEach(this::enterIndex);
        }
        watchers.put(id, watcher);
        enterIndex(watcher);
        out.send(response(id, newest).setCreated(true).build());
    }

    private void enterIndex(Watcher watcher) {
        watcher.enter(index, newest, woken -> awake.put(woken.id(), woken));
        awake.put(watcher.id(), watcher);
    }

    private void refuse(String reason) {
        out.send(response(NO_ID, newest)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    private String problem(Watcher watcher) {
        WatchCreateRequest request = watcher.request();
        if (watcher.range().isEmpty()) {
            return "mvcc: watcher range is empty";
        }
        if (request.getStartRevision() < 0) {
            return EtcdError.COMPACTED.text();
        }
        if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        if (watchers.size() == WATCHES_MAX) {
            return "ashlar: a stream has at most " + WATCHES_MAX + " watches";
        }
        return refusal(() -> out.permit(watcher.whole()))
                .or(() -> refusal(backend.load()::watch))
                .map(EtcdError::text)
                .orElse("");
    }

    private long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancel(Watcher watcher, String reason) {
        cancel(watcher, response(watcher.id(), newest).setCancelReason(reason));
    }

    private void cancel(Watcher watcher, WatchResponse.Builder response) {
        if (!watcher.isClosed()) {
            remove(watcher);
            out.send(response.setCanceled(true).build());
        }
    }

    private void remove(Watcher watcher) {
        watchers.remove(watcher.id());
        awake.remove(watcher.id());
        watcher.close();
        backend.load().unwatch(1);
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(backend.header(revision)).setWatchId(id);
    }

    // ---- Progress

    private void sendProgress() {
        if (progressWanted == NOT_WANTED || !maySend()) {
            return;
        }
        long reached = watchers.values().stream()
                .mapToLong(watcher -> watcher.next() - 1)
                .reduce(newest, Math::min);
        if (reached >= Math.max(progressWanted, Math.max(toldProgress, sender.highest()))
                && watchers.values().stream().allMatch(watcher -> watcher.hasStarted(reached))) {
            progressWanted = NOT_WANTED;
            toldProgress = reached;
            out.send(response(NO_ID, reached).build());
        }
    }

    /** Tells clients that asked for it how far their silent watches are. Must be called now and then. */
    public void notifyProgress() {
        if (!maySend()) {
            return;
        }
        newest = Math.max(newest, backend.revision());
        long told = Math.max(toldProgress, sender.highest());
        for (Watcher watcher : List.copyOf(watchers.values())) {
            // Under steady writes, no watch is ever at the newest revision.
            long reached = Math.min(newest, watcher.next() - 1);
            if (watcher.isSilent() && reached >= Math.max(told, watcher.begun()) && watcher.hasStarted(reached)) {
                toldProgress = Math.max(toldProgress, reached);
                out.send(response(watcher.id(), reached).build());
            }
        }
    }

    /**
     * Ends what cannot go on: the stream of a deleted keyspace, or watches that the client may not have any more. Tries again
     * what has failed. Must be called now and then.
     */
    public void check() {
        newest = Math.max(newest, backend.revision());
        if (backend.isCutOff()) {
            fail(EtcdError.BEHIND);
        } else if (!watchers.isEmpty()) {
            backend.problem().ifPresent(problem -> failUnlessTransient(problem.exception()));
        }
        boolean mayWatchAll =
                watchers.size() > 1 && refusal(() -> out.permit(ALL_KEYS)).isEmpty();
        for (Watcher watcher : mayWatchAll ? List.<Watcher>of() : List.copyOf(watchers.values())) {
            refusal(() -> out.permit(watcher.whole())).ifPresent(refused -> {
                if (isInResponse()) {
                    fail(refused);
                } else {
                    cancel(watcher, refused.text());
                }
            });
        }
        proceed();
    }

    // ---- Events

    private void readChanges() {
        if (large != null) {
            read(large.revision(), large.nextChange(), large.prevKv(), this::stepInLarge);
            return;
        }
        long from = Long.MAX_VALUE;
        boolean anyPrevKv = false;
        for (Watcher watcher : awake.values()) {
            from = Math.min(from, watcher.next());
            anyPrevKv |= watcher.wantsPrevKv();
        }
        if (from <= newest) {
            // A watch that is created meanwhile may need earlier changes, or more of them.
            List<Watcher> readers = List.copyOf(awake.values());
            read(from, 0, anyPrevKv, new Delivery(readers, anyPrevKv)::step);
        }
    }

    @Override
    public void offer(long from, Detail detail, Page page) {
        boolean prevKv = detail == Detail.PREV_KV;
        List<Watcher> readers = List.copyOf(awake.values());
        boolean fits = !isReading && !isProceeding && large == null && !out.isFull();
        for (Watcher watcher : readers) {
            fits &= watcher.next() >= from && (prevKv || !watcher.wantsPrevKv());
        }
        if (!fits || !take(from, page, new Delivery(readers, prevKv)::step)) {
            proceed();
        }
    }

    /** @param step takes the page for one watch, and returns whether another step follows */
    private void read(long revision, int change, boolean prevKv, Predicate<Page> step) {
        isReading = true;
        backend.changes().read(loop, revision, change, prevKv ? Detail.PREV_KV : Detail.NONE, read -> {
            isReading = false;
            if (read.failed()) {
                failUnlessTransient(read.cause());
            } else {
                take(revision, read.result(), step);
            }
        });
    }

    /** Delivers a page. Returns false when the replica that was read is behind the one that named the revision. */
    private boolean take(long revision, Page page, Predicate<Page> step) {
        Changes changes = page.changes();
        if (changes.to() < revision && !changes.isPartial()) {
            return false;
        }
        newest = Math.max(newest, changes.to());
        deliver(page, step);
        return true;
    }

    private void deliver(Page page, Predicate<Page> step) {
        isReading = false;
        isProceeding = true;
        try {
            while (!isClosed && step.test(page)) {
                if (page.shouldYield()) {
                    isReading = true;
                    page.continueLater(() -> deliver(page, step));
                    return;
                }
            }
        } catch (EtcdException refused) {
            fail(refused.error());
        } finally {
            isProceeding = false;
        }
        proceed();
    }

    /** Delivery of one page to the watches that existed when it was requested. */
    private final class Delivery {
        private final List<Watcher> readers;
        private final boolean prevKv;
        private int served;
        private boolean hasRoom = true;

        Delivery(List<Watcher> readers, boolean prevKv) {
            this.readers = readers;
            this.prevKv = prevKv;
        }

        boolean step(Page page) {
            Changes changes = page.changes();
            if (served == readers.size()) {
                return large != null ? stepInLarge(page) : changes.isPartial() && beginLarge(changes);
            }
            Watcher watcher = readers.get(served++);
            if (watcher.isCompacted(changes)) {
                cancel(watcher, response(watcher.id(), 0).setCompactRevision(changes.compacted()));
            } else if (changes.isPartial()) {
                watcher.passed(changes.to());
            } else {
                hasRoom = hasRoom && sender.send(watcher, page);
            }
            return true;
        }

        /** Returns whether any watch needs the revision. */
        private boolean beginLarge(Changes changes) {
            List<Watcher> due = readers.stream()
                    .filter(watcher -> !watcher.isClosed() && watcher.next() == changes.to() + 1)
                    .toList();
            if (!due.isEmpty()) {
                large = new LargeRevision(changes, due, prevKv, sender, WatchStream.this::cancelAsTooLarge);
            }
            return !due.isEmpty();
        }
    }

    private boolean stepInLarge(Page page) {
        boolean goesOn = large.step(page);
        if (large.isDone()) {
            large = null;
            return false;
        }
        return goesOn;
    }

    private void cancelAsTooLarge(Watcher watcher) {
        cancel(
                watcher,
                "ashlar: the events of one revision exceed 2 GiB, the limit of a message; create the watch with"
                        + " `fragment`");
    }
}
